package dev.ensembled.kubernetes.client;

import dev.ensembled.driver.leadership.Fence;
import dev.ensembled.driver.leadership.LeaseTimes;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.TokenRefreshInterceptor;
import io.fabric8.kubernetes.client.vertx.VertxHttpClientFactory;
import java.time.Duration;
import java.util.function.Consumer;

/** Creates clients whose every call has a time limit. */
public final class KubernetesClients {
    /** A call that the lease permits must end before another replica may lead. */
    private static final Duration REQUEST = LeaseTimes.DEFAULT.call();

    private KubernetesClients() {}

    /**
     * Creates a client for the cluster of the environment (KUBECONFIG, or the service account of this pod) that sends no
     * change while the fence refuses.
     *
     * @param fence is asked immediately before each change
     * @param count counts what is sent
     */
    public static KubernetesClient fenced(Fence fence, RequestCount count) {
        return client(Config.autoConfigure(null), REQUEST, http -> http.addOrReplaceInterceptor(
                        WriteFence.NAME, new WriteFence(fence))
                .addOrReplaceInterceptor(RequestCount.NAME, count));
    }

    /** Creates a client for the cluster of the environment that has no fence. */
    public static KubernetesClient unfenced() {
        return of(Config.autoConfigure(null));
    }

    /**
     * Creates a client for a cluster. It never retries a request: a refused eviction must be reported as such immediately,
     * and the caller is better placed to handle any other failure. Watches reconnect without limit.
     */
    public static KubernetesClient of(Config config) {
        return of(config, REQUEST);
    }

    /** Creates a client for a cluster whose requests end within a time. */
    static KubernetesClient of(Config config, Duration request) {
        return client(config, request, http -> {});
    }

    /**
     * Creates a client for the cluster of the environment whose only credential is the token of a person. The address and the
     * certificate authority are taken over one by one: a client certificate of the environment would outrank the token.
     */
    public static KubernetesClient ofPerson(String token) {
        Config ours = Config.autoConfigure(null);
        Config theirs = new ConfigBuilder(Config.empty())
                .withMasterUrl(ours.getMasterUrl())
                .withCaCertFile(ours.getCaCertFile())
                .withCaCertData(ours.getCaCertData())
                .withTrustCerts(ours.isTrustCerts())
                .withDisableHostnameVerification(ours.isDisableHostnameVerification())
                .withHttpProxy(ours.getHttpProxy())
                .withHttpsProxy(ours.getHttpsProxy())
                .withNoProxy(ours.getNoProxy())
                .withRequestTimeout((int) REQUEST.toMillis())
                .withConnectionTimeout((int) connecting(REQUEST).toMillis())
                .withRequestRetryBackoffLimit(0)
                .build();
        return new KubernetesClientBuilder()
                .withConfig(theirs)
                // Each person has a client of its own, and this implementation has the fewest threads
                .withHttpClientFactory(new JdkHttpClientFactory())
                .withHttpClientBuilderConsumer(
                        http -> http.addOrReplaceInterceptor(PersonToken.NAME, new PersonToken(token))
                                .addOrReplaceInterceptor(AnswerDeadline.NAME, new AnswerDeadline(REQUEST)))
                .build();
    }

    /**
     * Authenticates each request with the token of a person. It replaces the client's own interceptor, which reads the credentials of
     * the environment again when a token is refused, and would so give the person the rights of the daemon.
     */
    private record PersonToken(String token) implements Interceptor {
        static final String NAME = TokenRefreshInterceptor.NAME;

        @Override
        public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
            builder.setHeader("Authorization", "Bearer " + token);
        }

        @Override
        public String toString() {
            return "PersonToken";
        }
    }

    private static KubernetesClient client(Config config, Duration request, Consumer<HttpClient.Builder> http) {
        // The client measures the time until an answer begins from the moment when it is connected.
        Duration connect = connecting(request);
        Config bounded = new ConfigBuilder(config)
                .withRequestTimeout((int) request.minus(connect).toMillis())
                .withConnectionTimeout((int) connect.toMillis())
                .withRequestRetryBackoffLimit(0)
                .withWatchReconnectLimit(-1)
                .build();
        return new KubernetesClientBuilder()
                .withConfig(bounded)
                .withKubernetesSerialization(SharedStrings.serialization())
                // Without this choice, the builder takes the JDK's client, which is on the class path for commands.
                .withHttpClientFactory(new VertxHttpClientFactory(WatchPings.VERTX))
                .withHttpClientBuilderConsumer(http.andThen(
                        last -> last.addOrReplaceInterceptor(AnswerDeadline.NAME, new AnswerDeadline(request))))
                .build();
    }

    private static Duration connecting(Duration request) {
        return request.dividedBy(4);
    }
}
