# The daemon, as built by `mvn package`. What changes least comes first, so that a release moves only its last layers.
FROM eclipse-temurin:17-jre

WORKDIR /opt/ensembled
COPY target/quarkus-app/lib/ lib/
# The earlier versions of ZooKeeper that `ensembled local` can run; .dockerignore keeps Jetty out.
COPY target/local-servers/ local-servers/
COPY target/quarkus-app/quarkus/ quarkus/
COPY target/quarkus-app/app/ app/
COPY target/quarkus-app/quarkus-run.jar src/main/package/daemon.options src/main/package/image.options ./

# Nothing below the root is written at run time; /tmp and /var/cache/ensembled are volumes.
# The locale is the encoding of file names and of the log.
ENV HOME=/tmp LC_ALL=C.UTF-8 ENSEMBLED_GIT_CACHE=/var/cache/ensembled
# By default, the C library keeps freed memory in up to eight arenas for each core of the node.
ENV MALLOC_ARENA_MAX=2
USER 10001:10001
EXPOSE 8080

# In the entry point and not in JAVA_TOOL_OPTIONS, which stays free for whoever runs the image.
ENTRYPOINT ["java", "@/opt/ensembled/daemon.options", "@/opt/ensembled/image.options", "-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/ensembled/quarkus-run.jar"]
CMD ["run"]
