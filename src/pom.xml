<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.ensembled</groupId>
    <artifactId>ensembled-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>ensembled</artifactId>
  <name>ensembled</name>
  <description>The daemon: plugs the brain into Git, Kubernetes, ZooKeeper, HTTP and the terminal</description>

  <properties>
    <skipTests>false</skipTests>
    <!-- A class *IT with one of these two tags needs only this machine. Any other is a scenario of the profile e2e. -->
    <its.local>(smoke | integration) &amp; (${tests.selected})</its.local>
    <its.cluster>!smoke &amp; !integration</its.cluster>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.ensembled</groupId>
      <artifactId>ensembled-reconciler</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-arc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-smallrye-health</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-rest-jackson</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-qute</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-oidc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-logging-json</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-micrometer</artifactId>
    </dependency>
    <!-- Not Quarkus's extension for Prometheus, whose deprecated client library conflicts with the one that local servers need. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <!-- Not Quarkus's extension for traces, which loads at every startup and instruments HTTP requests, not rollouts. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <exclusions>
        <!-- The JDK's client sends them instead, without two more libraries. That rules out gRPC. -->
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-vertx</artifactId>
    </dependency>
    <!-- For commands, where Vert.x takes too long to start. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-jdk</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jgit</groupId>
      <artifactId>org.eclipse.jgit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jgit</groupId>
      <artifactId>org.eclipse.jgit.ssh.apache</artifactId>
    </dependency>
    <dependency>
      <groupId>org.semver4j</groupId>
      <artifactId>semver4j</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cloudevents</groupId>
      <artifactId>cloudevents-json-jackson</artifactId>
    </dependency>
    <!-- Destinations of backups. The JDK's client sends the requests (JdkHttpClient). -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The identity of a pod, by its service account. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The SSH client knows Ed25519, in keys of users and of hosts, through this provider only. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <!-- OpenPGP signatures of commits. JGit's own check reads keys from ~/.gnupg only, and judges no revocation. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpg-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Only the servers of local mode need these, for their AdminServer and metrics. They go to target/local-servers, not into the image. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper-prometheus-metrics</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-servlet</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The locks, leader election and cache that applications use, to see what a restore does to them. -->
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Runs the fuzz targets, in processes of their own (docs/testing.md). -->
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer</artifactId>
      <version>${jazzer.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The messages of OTLP, for the receiver of traces in tests. -->
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>${opentelemetry-proto.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Drives Debian's Chromium in PageIT; its driver is in the jar, and nothing is downloaded at run time. -->
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <version>${playwright.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- What a page must fulfil to be accessible. -->
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>playwright</artifactId>
      <version>${axe-core.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The official JSON Schema of SARIF, and a validator for it. -->
    <dependency>
      <groupId>com.contrastsecurity</groupId>
      <artifactId>java-sarif</artifactId>
      <version>${java-sarif.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <version>${json-schema-validator.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>../target</directory>
    <sourceDirectory>main/java</sourceDirectory>
    <testSourceDirectory>test/java</testSourceDirectory>
    <resources>
      <resource><directory>main/resources</directory></resource>
    </resources>
    <testResources>
      <testResource><directory>test/resources</directory></testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>io.quarkus.platform</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <extensions>true</extensions>
        <executions>
          <execution>
            <goals>
              <goal>build</goal>
              <goal>generate-code</goal>
              <goal>generate-code-tests</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- ServerClassPath looks for this directory. -->
            <id>local-server-libraries</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <outputDirectory>${project.build.directory}/local-servers</outputDirectory>
              <!-- A newer version replaces the file of the older one. -->
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
          <execution>
            <id>previous-zookeeper</id>
            <phase>generate-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.zookeeper</groupId>
                  <artifactId>zookeeper</artifactId>
                  <version>${zookeeper.previous.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.zookeeper</groupId>
                  <artifactId>zookeeper-jute</artifactId>
                  <version>${zookeeper.previous.version}</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/local-servers/${zookeeper.previous.version}</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- For PeerStateTest. -->
            <id>older-zookeeper</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.zookeeper</groupId>
                  <artifactId>zookeeper</artifactId>
                  <version>${zookeeper.older.version}</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/older-zookeeper</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The libraries with their licences, for the package (.ci/package). -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>notices</id>
            <phase>package</phase>
            <goals><goal>add-third-party</goal></goals>
            <configuration>
              <includedScopes>compile,runtime,provided</includedScopes>
              <excludedGroups>dev\.ensembled</excludedGroups>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Each process ends before code that is compiled with more care pays off. The property is set as
               HttpClients.allowProxyCredentials does, before any test uses the JDK's client. -->
          <argLine>-XX:TieredStopAtLevel=1 -Djdk.http.auth.tunneling.disabledSchemes=</argLine>
          <systemPropertyVariables>
            <older.zookeeper.jar>${project.build.directory}/older-zookeeper/zookeeper.jar</older.zookeeper.jar>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <quarkus.http.test-port>1808${surefire.forkNumber}</quarkus.http.test-port>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- What needs the packaged daemon and nothing but this machine; the profile e2e adds what needs a cluster. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>local</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <skipITs>${skipUnitTests}</skipITs>
              <groups>${its.local}</groups>
              <summaryFile>${project.build.directory}/failsafe-reports/local-summary.xml</summaryFile>
              <!-- Each class has a daemon and servers of its own, and mostly waits for them. -->
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.parallel.enabled = true
                  junit.jupiter.execution.parallel.mode.default = same_thread
                  junit.jupiter.execution.parallel.mode.classes.default = concurrent
                  junit.jupiter.execution.parallel.config.strategy = fixed
                  junit.jupiter.execution.parallel.config.fixed.parallelism = 3
                </configurationParameters>
              </properties>
              <systemPropertyVariables>
                <ensembled.root>${maven.multiModuleProjectDirectory}</ensembled.root>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A build that does not compile the tests has no jar of their fixtures either. -->
      <id>test-fixtures</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.ensembled</groupId>
          <artifactId>ensembled-reconciler</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- Many tests wait for servers, so they run in two processes, each of which has files and ports of its own. Quarkus writes an index
           to target/test-classes and removes it, so tests with @QuarkusTest have one process for themselves. With -Dtest=..., all run in one. -->
      <id>all-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <forkCount>2</forkCount>
                  <excludes>
                    <exclude>**/*QuarkusTest.java</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <id>quarkus</id>
                <phase>${tests.quarkus.phase}</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <includes>
                    <include>**/*QuarkusTest.java</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- -Dit.test=... finds a class of any group. -->
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <its.local>any() | none()</its.local>
        <its.cluster>any() | none()</its.cluster>
      </properties>
    </profile>
    <profile>
      <!-- The suite on a real cluster, see docs/testing.md. -->
      <id>e2e</id>
      <properties>
        <!-- How many classes play on the cluster at once; those that break it, or measure, have it for themselves. -->
        <e2e.lanes>2</e2e.lanes>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>cluster</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <groups>${its.cluster}</groups>
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.parallel.enabled = true
                  junit.jupiter.execution.parallel.mode.default = same_thread
                  junit.jupiter.execution.parallel.mode.classes.default = concurrent
                  junit.jupiter.execution.parallel.config.strategy = fixed
                  junit.jupiter.execution.parallel.config.fixed.parallelism = ${e2e.lanes}
                  junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${e2e.lanes}
                </configurationParameters>
              </properties>
              <systemPropertyVariables>
                <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
                <ensembled.root>${maven.multiModuleProjectDirectory}</ensembled.root>
                <ensembled.e2e.root>${maven.multiModuleProjectDirectory}</ensembled.e2e.root>
                <ensembled.e2e.output>${project.build.directory}</ensembled.e2e.output>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
