<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>liveset-linux</artifactId>
    <name>Liveset linux</name>
    <description>Adapters for Linux: block devices, watchdogs, process groups and libvirt.</description>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-member</artifactId>
        </dependency>
        <dependency>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>jna</artifactId>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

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
                    <artifactId>liveset-core</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <classifier>contract</classifier>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
