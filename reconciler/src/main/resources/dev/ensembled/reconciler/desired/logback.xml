<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
    </encoder>
  </appender>
  <!-- start.sh reads this file to report why the server exited. -->
  <appender name="TROUBLES" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${zookeeper.log.dir:-/logs}/troubles.log</file>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>WARN</level>
    </filter>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${zookeeper.log.dir:-/logs}/troubles.%i.log</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>1</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>256KB</maxFileSize>
    </triggeringPolicy>
    <encoder>
      <pattern>%-5p %m%n%rEx{1}</pattern>
    </encoder>
  </appender>
  <!-- Without this, each probe logs a line. -->
  <logger name="org.apache.zookeeper.server.NIOServerCnxn" level="WARN"/>
  <logger name="org.apache.zookeeper.server.NettyServerCnxn" level="WARN"/>
  <logger name="org.apache.zookeeper.server.command.FourLetterCommands" level="WARN"/>
  <root level="${zookeeper.console.threshold:-INFO}">
    <appender-ref ref="CONSOLE"/>
    <appender-ref ref="TROUBLES"/>
  </root>
</configuration>
