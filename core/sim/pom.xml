<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.4.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>liveset-sim</artifactId>
    <name>Liveset sim</name>
    <description>Simulates a whole pool in one thread, with faults drawn from a seed.</description>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-member</artifactId>
        </dependency>
        <!-- A planted bug is compiled at run time, from annotated sources. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <!-- The simulator plants a bug by editing a copy of these sources. Under META-INF, no compiler picks them up. -->
            <resource>
                <directory>../protocol/src/main/java</directory>
                <targetPath>META-INF/sources</targetPath>
                <includes>
                    <include>dev/liveset/agent/**</include>
                    <include>dev/liveset/fencing/**</include>
                    <include>dev/liveset/quorum/**</include>
                    <include>dev/liveset/recovery/**</include>
                </includes>
            </resource>
            <resource>
                <directory>../host/src/main/java</directory>
                <targetPath>META-INF/sources</targetPath>
                <includes>
                    <include>dev/liveset/codec/**</include>
                    <include>dev/liveset/runtime/**</include>
                </includes>
            </resource>
            <resource>
                <directory>../member/src/main/java</directory>
                <targetPath>META-INF/sources</targetPath>
                <includes>
                    <include>dev/liveset/member/**</include>
                </includes>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <!-- Fixtures for the tests of other modules. -->
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <excludes>
                                <exclude>scenarios/**</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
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
                    <artifactId>liveset-protocol</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>dev.liveset</groupId>
                    <artifactId>liveset-host</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
