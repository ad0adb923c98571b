<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %msg%n</pattern>
        </encoder>
    </appender>
    <!-- Advice on JVM flags that we do not need, once per JVM. -->
    <logger name="net.openhft" level="OFF"/>
    <root level="WARN">
        <appender-ref ref="console"/>
    </root>
</configuration>
