<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- Without a parent: whoever imports this gets the versions of Liveset's modules, and of nothing else. -->
    <groupId>dev.liveset</groupId>
    <artifactId>liveset-bom</artifactId>
    <version>0.3.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Liveset bill of materials</name>
    <description>The versions of Liveset's modules that belong together.</description>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-observer</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-planner</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-protocol</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-host</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-member</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-etcd</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-micrometer</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-sim</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-core</artifactId>
                <version>${project.version}</version>
                <classifier>all</classifier>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-core</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <classifier>contract</classifier>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-linux</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.liveset</groupId>
                <artifactId>liveset-io-native</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <plugins>
            <!-- "mvn spotless:apply" at the top needs every module to know it. -->
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>3.11.0</version>
            </plugin>
        </plugins>
    </build>
</project>
