<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>liveset-heartbeat</artifactId>
    <name>Liveset heartbeat</name>
    <description>The port through which hosts exchange heartbeats, and the checks on what arrives.</description>

    <properties>
        <!-- javac's own default. The names of local variables would add a tenth to the jars that every embedder carries. -->
        <maven.compiler.debuglevel>source,lines</maven.compiler.debuglevel>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-base</artifactId>
        </dependency>
    </dependencies>
</project>
