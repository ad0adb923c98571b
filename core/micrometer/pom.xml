<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>liveset-micrometer</artifactId>
    <name>Liveset Micrometer</name>
    <description>Publishes a member's metrics through Micrometer.</description>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-member</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-core</artifactId>
            <version>${micrometer.version}</version>
        </dependency>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-sim</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <!-- An application on Spring Boot 3 runs the same classes with Micrometer 1.15. -->
                    <execution>
                        <id>oldest-micrometer</id>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <classpathDependencyExcludes>io.micrometer:*</classpathDependencyExcludes>
                            <additionalClasspathDependencies>
                                <dependency>
                                    <groupId>io.micrometer</groupId>
                                    <artifactId>micrometer-core</artifactId>
                                    <version>1.15.12</version>
                                </dependency>
                            </additionalClasspathDependencies>
                            <reportsDirectory>${project.build.directory}/oldest-micrometer-reports</reportsDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
