<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>liveset-codec</artifactId>
    <name>Liveset codec</name>
    <description>Encodes the statefile and the heartbeats, and reads them in place.</description>

    <properties>
        <!-- Otherwise the JVM warns that Jazzer restricts class sharing, and that Chronicle uses Unsafe. -->
        <test.options>-Xshare:off -Dsun.misc.unsafe.memory.access=allow</test.options>
        <!-- javac's own default. The names of local variables would add a tenth to the jars that every embedder carries. -->
        <maven.compiler.debuglevel>source,lines</maven.compiler.debuglevel>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-heartbeat</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-statefile</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-recovery</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <dependency>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-bytes</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.code-intelligence</groupId>
            <artifactId>jazzer-junit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <environmentVariables>
                        <!-- The kept inputs of the fuzz targets run as plain tests, without Jazzer's agent. -->
                        <JAZZER_HOOKS>false</JAZZER_HOOKS>
                    </environmentVariables>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <!-- Fixtures for the tests of other modules. -->
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- No scope of Maven serves this compiler and an application's JVM alone. In a repository, this is inactive. -->
        <profile>
            <id>compile-with-chronicle</id>
            <activation>
                <file>
                    <exists>${basedir}/src/main/java/dev/liveset/codec/bytes</exists>
                </file>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>net.openhft</groupId>
                    <artifactId>chronicle-bytes</artifactId>
                    <scope>compile</scope>
                </dependency>
            </dependencies>
        </profile>

        <!-- With -Dmaven.test.skip, no test jar is built. -->
        <profile>
            <id>test-jars</id>
            <activation>
                <property>
                    <name>maven.test.skip</name>
                    <value>!true</value>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>dev.liveset</groupId>
                    <artifactId>liveset-base</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>dev.liveset</groupId>
                    <artifactId>liveset-quorum</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>

        <!-- Fuzzes one target: mvn -Pfuzz -pl core/codec -am test -Dtest='CodecFuzzTest#packets' -Dsurefire.failIfNoSpecifiedTests=false -->
        <profile>
            <id>fuzz</id>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <environmentVariables>
                                <JAZZER_FUZZ>1</JAZZER_FUZZ>
                                <JAZZER_HOOKS>true</JAZZER_HOOKS>
                            </environmentVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
