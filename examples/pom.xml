<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.liveset</groupId>
        <artifactId>liveset</artifactId>
        <version>0.9.0</version>
    </parent>

    <artifactId>liveset-examples</artifactId>
    <name>Liveset command</name>
    <description>Packs the daemon and the tools into liveset.jar and liveset.deb.</description>

    <properties>
        <maven.source.skip>true</maven.source.skip>
        <exec-plugin.version>3.5.1</exec-plugin.version>
        <jdeb-plugin.version>1.14</jdeb-plugin.version>
        <!-- Test classes use separate ports and mostly wait, so several can run at once. -->
        <it.forks>1</it.forks>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.liveset</groupId>
            <artifactId>liveset-tools</artifactId>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <outputFile>${project.build.directory}/liveset.jar</outputFile>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                                    <mainClass>dev.liveset.examples.Liveset</mainClass>
                                    <manifestEntries>
                                        <!-- Chronicle Core ships classes for newer JDKs. -->
                                        <Multi-Release>true</Multi-Release>
                                        <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                                        <Implementation-Version>${project.version}</Implementation-Version>
                                    </manifestEntries>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                                <!-- Several libraries use these file names, and each licence and notice must be kept. -->
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/LICENSE</resource>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/LICENSE.txt</resource>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/NOTICE</resource>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/NOTICE.txt</resource>
                                </transformer>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <version>${exec-plugin.version}</version>
                <executions>
                    <execution>
                        <id>package-files</id>
                        <phase>package</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>-XX:TieredStopAtLevel=1</argument>
                                <argument>-cp</argument>
                                <argument>${project.build.directory}/liveset.jar</argument>
                                <argument>dev.liveset.examples.PackageFiles</argument>
                                <argument>${project.build.directory}/deb</argument>
                                <argument>${project.version}</argument>
                                <argument>${project.build.outputTimestamp}</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.vafer</groupId>
                <artifactId>jdeb</artifactId>
                <version>${jdeb-plugin.version}</version>
                <executions>
                    <execution>
                        <id>debian-package</id>
                        <phase>package</phase>
                        <goals>
                            <goal>jdeb</goal>
                        </goals>
                        <configuration>
                            <deb>${project.build.directory}/liveset.deb</deb>
                            <attach>false</attach>
                            <dataSet>
                                <data>
                                    <type>directory</type>
                                    <src>${project.build.directory}/deb/share</src>
                                    <mapper>
                                        <type>perm</type>
                                        <prefix>/usr/share</prefix>
                                        <filemode>644</filemode>
                                        <dirmode>755</dirmode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/liveset.jar</src>
                                    <dst>/usr/share/liveset/liveset.jar</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/deb/launcher</src>
                                    <dst>/usr/bin/liveset</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>755</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/deb/fence_liveset</src>
                                    <dst>/usr/sbin/fence_liveset</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>755</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/deb/liveset.service</src>
                                    <dst>/usr/lib/systemd/system/liveset.service</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/deb/liveset.1.gz</src>
                                    <dst>/usr/share/man/man1/liveset.1.gz</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.build.directory}/deb/completion</src>
                                    <dst>/usr/share/bash-completion/completions/liveset</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.basedir}/src/deb/copyright</src>
                                    <dst>/usr/share/doc/liveset/copyright</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>file</type>
                                    <src>${project.basedir}/src/deb/lintian-overrides</src>
                                    <dst>/usr/share/lintian/overrides/liveset</dst>
                                    <mapper>
                                        <type>perm</type>
                                        <filemode>644</filemode>
                                    </mapper>
                                </data>
                            </dataSet>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Tests that need liveset.jar are named *IT. -->
            <plugin>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <forkCount>${it.forks}</forkCount>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-deploy-plugin</artifactId>
                <configuration>
                    <skip>true</skip>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- With -Dmaven.test.skip nobody builds the test jars. -->
        <profile>
            <id>contract</id>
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
                <dependency>
                    <groupId>dev.liveset</groupId>
                    <artifactId>liveset-protocol</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
        <!-- This is the last module of the product. JaCoCo's Maven report would show only its direct dependencies. -->
        <profile>
            <id>coverage</id>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <version>${antrun-plugin.version}</version>
                        <dependencies>
                            <dependency>
                                <groupId>org.jacoco</groupId>
                                <artifactId>org.jacoco.ant</artifactId>
                                <version>${jacoco.version}</version>
                            </dependency>
                        </dependencies>
                        <executions>
                            <execution>
                                <id>coverage-report</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>run</goal>
                                </goals>
                                <configuration>
                                    <target>
                                        <taskdef name="report" classname="org.jacoco.ant.ReportTask"/>
                                        <report>
                                            <executiondata>
                                                <file file="${coverage.directory}/jacoco.exec"/>
                                            </executiondata>
                                            <structure name="Liveset">
                                                <classfiles>
                                                    <fileset dir=".." includes="**/target/classes/dev/liveset/**/*.class" excludes="benchmarks/"/>
                                                </classfiles>
                                                <sourcefiles encoding="UTF-8">
                                                    <dirset dir=".." includes="**/src/main/java"/>
                                                </sourcefiles>
                                            </structure>
                                            <html destdir="${coverage.directory}"/>
                                            <csv destfile="${coverage.directory}/classes.csv"/>
                                        </report>
                                    </target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
