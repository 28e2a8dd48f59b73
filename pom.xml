<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>4.2.1</version>
        <relativePath/>
    </parent>

    <groupId>io.kadmos</groupId>
    <artifactId>kadmos</artifactId>
    <version>0.14.0</version>
    <name>Kadmos</name>
    <description>A replicated key-value store: a REST gateway in front of an embedded Kademlia node.</description>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <properties>
        <java.version>25</java.version>
        <jdk.versions>[25,)</jdk.versions>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <start-class>io.kadmos.Kadmos</start-class>
        <!-- Failsafe itself ignores -DskipTests. -->
        <skipTests>false</skipTests>
        <skipITs>${skipTests}</skipITs>
        <build.folder>${project.basedir}/target</build.folder>
        <!-- Not beside the node's jar, which scripts find as target/kadmos-*.jar. -->
        <client.folder>${project.build.directory}/client</client.folder>
        <client.name>kadmos-client-${project.version}</client.name>
        <spring-boot.run.arguments/>

        <!-- The Netty version that this Vert.x version was built against. -->
        <netty.version>4.2.22.Final</netty.version>
        <vertx.version>5.2.5</vertx.version>
        <!-- Newer than the version that Spring Boot manages; no Spring Boot component uses it here. -->
        <opentelemetry.version>1.69.1</opentelemetry.version>
        <!-- Later than the versions that Spring Boot manages. Remove each once Spring Boot has caught up. -->
        <logback.version>1.6.10</logback.version>
        <jackson-bom.version>3.3.0</jackson-bom.version>
        <jackson-2-bom.version>2.23.0</jackson-2-bom.version>
        <rocksdb.version>11.14.0</rocksdb.version>
        <conscrypt.version>2.10.0</conscrypt.version>

        <nimbus.version>10.11.1</nimbus.version>
        <caffeine.version>3.3.1</caffeine.version>
        <picocli.version>4.7.7</picocli.version>
        <swagger-ui.version>5.36.0</swagger-ui.version>

        <playwright.version>1.64.0</playwright.version>
        <axe-core.version>4.11.3</axe-core.version>
        <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
        <archunit.version>1.5.1</archunit.version>
        <jimfs.version>1.3.2</jimfs.version>
        <sardine.version>5.13</sardine.version>
        <kubernetes-client.version>27.0.1</kubernetes-client.version>

        <build-helper-maven-plugin.version>3.9.0</build-helper-maven-plugin.version>
        <license-plugin.version>2.9.0</license-plugin.version>
        <exec-plugin.version>3.8.0</exec-plugin.version>
        <toolchains-plugin.version>3.3.0</toolchains-plugin.version>
        <error-prone.version>2.54.0</error-prone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <spotless.version>3.12.0</spotless.version>
        <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
        <!-- The last Checkstyle that runs on Java 17, which Maven itself may be using; later versions require 21. -->
        <checkstyle.version>12.3.1</checkstyle.version>

        <!--
          RocksDB loads a native library, and Netty accesses memory through sun.misc.Unsafe. The JVM warns about both
          unless they are explicitly allowed.
        -->
        <native.arguments>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</native.arguments>
        <!--
          For the JVMs of a build: a large initial heap, in huge pages where Linux supports them. Compilation and the
          simulations take about 10% less time.
        -->
        <heap.arguments>-XX:+UseParallelGC -XX:InitialRAMPercentage=5 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</heap.arguments>
        <!-- Mockito attaches an agent, whose Byte Buddy may otherwise refuse a JDK that is newer than itself. -->
        <mockito.arguments>-XX:+EnableDynamicAgentLoading -Dnet.bytebuddy.experimental=true</mockito.arguments>
        <!-- Tests that need more than a JDK, or minutes: the profile "long" runs them. -->
        <excludedGroups>long</excludedGroups>
        <!-- A property, so that .ci/run can select a suite. -->
        <failsafe.includes>**/*IT.java</failsafe.includes>
        <!-- Only the long simulations run long enough to benefit from the C2 compiler. -->
        <unit.compiler>-XX:TieredStopAtLevel=1</unit.compiler>
        <!-- Tests provoke errors on purpose, so the nodes' logs go to target/*-reports instead of the console. -->
        <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
        <!-- Tools that instrument the tests (a coverage agent) put their argument here. -->
        <argLine/>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-logging</artifactId>
            <exclusions>
                <!-- No library needs the Log4j API, but Spring would initialize it at every startup. -->
                <exclusion>
                    <groupId>org.apache.logging.log4j</groupId>
                    <artifactId>log4j-to-slf4j</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- Spring Boot 4's name for spring-boot-starter-web. -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc</artifactId>
            <exclusions>
                <!-- Kadmos does not use WebSocket. -->
                <exclusion>
                    <groupId>org.apache.tomcat.embed</groupId>
                    <artifactId>tomcat-embed-websocket</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <dependency>
            <groupId>io.vertx</groupId>
            <artifactId>vertx-core</artifactId>
            <version>${vertx.version}</version>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport</artifactId>
        </dependency>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
            <version>${rocksdb.version}</version>
        </dependency>
        <!-- Parses and verifies the JWTs of clients; Caffeine keeps the results. -->
        <dependency>
            <groupId>com.nimbusds</groupId>
            <artifactId>nimbus-jose-jwt</artifactId>
            <version>${nimbus.version}</version>
        </dependency>
        <dependency>
            <groupId>com.github.ben-manes.caffeine</groupId>
            <artifactId>caffeine</artifactId>
        </dependency>
        <!-- AES-GCM for the datagrams between nodes. -->
        <dependency>
            <groupId>org.conscrypt</groupId>
            <artifactId>conscrypt-openjdk-uber</artifactId>
            <version>${conscrypt.version}</version>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk</artifactId>
        </dependency>
        <!-- Reads the standard OTEL_* variables. -->
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-otlp</artifactId>
            <exclusions>
                <!-- The JDK's HTTP client is used instead. -->
                <exclusion>
                    <groupId>io.opentelemetry</groupId>
                    <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
            <version>${picocli.version}</version>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <!-- One script and its style sheet are unpacked from this jar for the console's API page. -->
        <dependency>
            <groupId>org.webjars</groupId>
            <artifactId>swagger-ui</artifactId>
            <version>${swagger-ui.version}</version>
            <scope>provided</scope>
        </dependency>

        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc-test</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry.proto</groupId>
            <artifactId>opentelemetry-proto</artifactId>
            <version>${opentelemetry-proto.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit-junit5</artifactId>
            <version>${archunit.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- A WebDAV client. -->
        <dependency>
            <groupId>com.github.lookfirst</groupId>
            <artifactId>sardine</artifactId>
            <version>${sardine.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- An in-memory file system with Windows semantics. -->
        <dependency>
            <groupId>com.google.jimfs</groupId>
            <artifactId>jimfs</artifactId>
            <version>${jimfs.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.microsoft.playwright</groupId>
            <artifactId>playwright</artifactId>
            <version>${playwright.version}</version>
            <scope>test</scope>
            <exclusions>
                <!-- 200 MB of Node.js for five platforms. The tests use the Node.js on the PATH. -->
                <exclusion>
                    <groupId>com.microsoft.playwright</groupId>
                    <artifactId>driver-bundle</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- The console's tests use only the script axe.min.js from this jar. -->
        <dependency>
            <groupId>com.deque.html.axe-core</groupId>
            <artifactId>playwright</artifactId>
            <version>${axe-core.version}</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.testcontainers</groupId>
            <artifactId>testcontainers-junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.kubernetes</groupId>
            <artifactId>client-java</artifactId>
            <version>${kubernetes-client.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <directory>${build.folder}</directory>
        <plugins>
            <!--
              Maven itself may run on Java 17 or newer: the compiler, the tests and spring-boot:run use the JDK found here.
              The id is a sentence because Maven prints it when no such JDK is found.
            -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-toolchains-plugin</artifactId>
                <version>${toolchains-plugin.version}</version>
                <executions>
                    <execution>
                        <id>Kadmos needs JDK 25 or newer: install one, for example Temurin 25, and point JAVA_HOME at it</id>
                        <goals>
                            <goal>select-jdk-toolchain</goal>
                        </goals>
                        <configuration>
                            <version>${jdk.versions}</version>
                            <!-- Selects even the JDK that runs Maven. Otherwise plugins take Java from the PATH. -->
                            <useJdk>Never</useJdk>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <!-- The command line uses the Java client, whose sources are also tested and checked here. -->
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>client</id>
                        <phase>validate</phase>
                        <goals>
                            <goal>add-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>src/clients/java/src/main/java</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <parameters>true</parameters>
                    <!-- Only a forked compiler accepts -J options. -->
                    <fork>true</fork>
                    <showWarnings>true</showWarnings>
                    <annotationProcessorPaths>
                        <path>
                            <groupId>org.springframework.boot</groupId>
                            <artifactId>spring-boot-configuration-processor</artifactId>
                        </path>
                    </annotationProcessorPaths>
                    <compilerArgs>
                        <!-- A compilation is too short to benefit from the C2 compiler. -->
                        <arg>-J-XX:TieredStopAtLevel=1</arg>
                        <!-- heap.arguments -->
                        <arg>-J-XX:+UseParallelGC</arg>
                        <arg>-J-XX:InitialRAMPercentage=5</arg>
                        <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
                        <arg>-J-XX:+UseTransparentHugePages</arg>
                    </compilerArgs>
                </configuration>
            </plugin>

            <!-- The CycloneDX SBOM of the jar and the image, for scanners: META-INF/sbom/application.cdx.json. -->
            <plugin>
                <groupId>org.cyclonedx</groupId>
                <artifactId>cyclonedx-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>prepare-package</phase>
                    </execution>
                </executions>
                <configuration>
                    <skipAttach>true</skipAttach>
                </configuration>
            </plugin>

            <!-- Every dependency must have at least one license from this list. -->
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>license-maven-plugin</artifactId>
                <version>${license-plugin.version}</version>
                <executions>
                    <execution>
                        <id>licences</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>add-third-party</goal>
                        </goals>
                        <configuration>
                            <failOnMissing>true</failOnMissing>
                            <failOnBlacklist>true</failOnBlacklist>
                            <!-- The one exception is axe-core (MPL-2.0), which only tests use and no release has. -->
                            <excludedGroups>com\.deque\.html\.axe-core</excludedGroups>
                            <includedLicenses>
                                <includedLicense>Apache-2.0</includedLicense>
                                <includedLicense>BSD-2-Clause</includedLicense>
                                <includedLicense>BSD-3-Clause</includedLicense>
                                <includedLicense>EPL-2.0</includedLicense>
                                <includedLicense>ISC</includedLicense>
                                <includedLicense>MIT</includedLicense>
                            </includedLicenses>
                            <!--
                              Aliases for these licenses. The Bouncy Castle license is MIT, and EDL 1.0 is BSD-3-Clause.
                            -->
                            <licenseMerges>
                                <licenseMerge>Apache-2.0|Apache 2|Apache 2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                                <licenseMerge>BSD-3-Clause|EDL 1.0|Eclipse Distribution License - v 1.0</licenseMerge>
                                <licenseMerge>EPL-2.0|EPL 2.0|Eclipse Public License - v 2.0|Eclipse Public License v2.0</licenseMerge>
                                <licenseMerge>MIT|Bouncy Castle Licence</licenseMerge>
                            </licenseMerges>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <!-- Unpacks the console's only third-party script, which is served with the console. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>swagger-ui</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>unpack</goal>
                        </goals>
                        <configuration>
                            <artifactItems>
                                <artifactItem>
                                    <groupId>org.webjars</groupId>
                                    <artifactId>swagger-ui</artifactId>
                                    <includes>**/swagger-ui-bundle.js,**/swagger-ui-bundle.js.LICENSE.txt,**/swagger-ui.css</includes>
                                    <outputDirectory>${project.build.outputDirectory}/static/console/swagger-ui</outputDirectory>
                                    <fileMappers>
                                        <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
                                    </fileMappers>
                                </artifactItem>
                            </artifactItems>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <argLine>@{argLine} ${heap.arguments} ${unit.compiler} ${mockito.arguments} ${native.arguments}</argLine>
                    <includes>
                        <include>**/*Test.java</include>
                    </includes>
                    <properties>
                        <!-- An endless loop in a simulation ignores the interrupt of a timeout. -->
                        <configurationParameters>
                            junit.jupiter.execution.timeout.thread.mode.default = separate_thread
                        </configurationParameters>
                    </properties>
                </configuration>
            </plugin>

            <!-- The integration tests run after the jar is packaged, so that they can start it as users do. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <!-- The test JVM does too little work to benefit from the C2 compiler. -->
                    <argLine>@{argLine} ${heap.arguments} -XX:TieredStopAtLevel=1 ${mockito.arguments} ${native.arguments}</argLine>
                    <properties>
                        <!--
                          These tests spend a quarter of their time waiting for processes, so three run at a time.
                        -->
                        <configurationParameters>
                            junit.jupiter.execution.parallel.config.fixed.parallelism = 3
                            junit.jupiter.execution.parallel.config.fixed.max-pool-size = 3
                        </configurationParameters>
                    </properties>
                    <systemPropertyVariables>
                        <packaged.jar>${project.build.directory}/${project.build.finalName}.jar</packaged.jar>
                    </systemPropertyVariables>
                </configuration>
                <executions>
                    <execution>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>

            <!--
              ./mvnw spotless:apply formats the code. Unformatted code fails verify only after all tests have run: the
              plugins of a phase run in declaration order, so this plugin and the next must stay after Failsafe.
            -->
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>${spotless.version}</version>
                <configuration>
                    <java>
                        <includes>
                            <include>src/*/java/io/**/*.java</include>
                            <include>src/clients/java/src/main/java/**/*.java</include>
                        </includes>
                        <importOrder>
                            <order>\#,,io.kadmos</order>
                        </importOrder>
                        <eclipse>
                            <file>${project.basedir}/src/quality/eclipse-formatter.xml</file>
                        </eclipse>
                        <!--
                          The formatter moves @Nullable to its own line, but it belongs with the type that follows.
                        -->
                        <formatAnnotations/>
                        <!-- The formatter loses the space between two patterns of one case label. -->
                        <replaceRegex>
                            <name>space between patterns</name>
                            <searchRegex>(?m)((?:^ *case |(?!^)\G)[^"\n>]*?),([A-Z])</searchRegex>
                            <replacement>$1, $2</replacement>
                        </replaceRegex>
                        <trimTrailingWhitespace/>
                        <endWithNewline/>
                    </java>
                </configuration>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-checkstyle-plugin</artifactId>
                <version>${checkstyle-plugin.version}</version>
                <dependencies>
                    <dependency>
                        <groupId>com.puppycrawl.tools</groupId>
                        <artifactId>checkstyle</artifactId>
                        <version>${checkstyle.version}</version>
                    </dependency>
                </dependencies>
                <configuration>
                    <configLocation>src/quality/checkstyle.xml</configLocation>
                    <includeTestSourceDirectory>true</includeTestSourceDirectory>
                    <excludeGeneratedSources>true</excludeGeneratedSources>
                    <includeResources>false</includeResources>
                    <includeTestResources>false</includeTestResources>
                    <violationSeverity>warning</violationSeverity>
                </configuration>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>

            <!--
              Builds one flat jar, as configured by the parent POM. In Spring Boot's nested-jar layout, each of 5,000
              classes is searched for jar by jar, which costs a fifth of the startup CPU time. The JVM's AOT cache also
              works directly with a flat jar.
            -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default</id>
                        <configuration>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <filters combine.children="append">
                                <!-- None of these files is read from a jar on the class path. -->
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>module-info.class</exclude>
                                        <exclude>META-INF/versions/*/module-info.class</exclude>
                                        <exclude>META-INF/maven/**</exclude>
                                        <exclude>META-INF/additional-spring-configuration-metadata.json</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                        <!-- Schemas of web.xml, which an embedded Tomcat does not read. -->
                                        <exclude>jakarta/servlet/resources/**</exclude>
                                        <!-- Java 25 does not run on 32-bit x86. -->
                                        <exclude>librocksdbjni-linux32*</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <transformers combine.children="append">
                                <!--
                                  Without this file, Spring Boot loads every auto-configuration only to find that it
                                  does not apply.
                                -->
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/spring-autoconfigure-metadata.properties</resource>
                                </transformer>
                                <!-- The names of all settings, used to detect misspelled ones. -->
                                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                                    <resource>META-INF/spring-configuration-metadata.json</resource>
                                </transformer>
                                <!-- Keeps the libraries' notices. THIRD-PARTY-NOTICES.txt has those they lack. -->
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

            <!-- Builds a copy of the Java client's project. It selects a JDK too, because Maven may run on a JRE. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-invoker-plugin</artifactId>
                <executions>
                    <execution>
                        <id>client</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <pom>src/clients/java/pom.xml</pom>
                            <cloneProjectsTo>${client.folder}</cloneProjectsTo>
                            <goals>
                                <goal>org.apache.maven.plugins:maven-toolchains-plugin:${toolchains-plugin.version}:select-jdk-toolchain</goal>
                                <goal>package</goal>
                            </goals>
                            <properties>
                                <build.folder>${client.folder}</build.folder>
                                <toolchain.jdk.version>${jdk.versions}</toolchain.jdk.version>
                            </properties>
                            <!-- Passes on the mirrors and proxies of a file that was given with -s. -->
                            <mergeUserSettings>true</mergeUserSettings>
                            <streamLogsOnFailures>true</streamLogsOnFailures>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <!-- The installation archive. This plugin must stay after the shade plugin, whose jar it packs. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-assembly-plugin</artifactId>
                <executions>
                    <execution>
                        <id>archive</id>
                        <phase>package</phase>
                        <goals>
                            <goal>single</goal>
                        </goals>
                        <configuration>
                            <descriptors>src/dist/assembly.xml</descriptors>
                            <appendAssemblyId>false</appendAssemblyId>
                            <attach>false</attach>
                            <tarLongFileMode>posix</tarLongFileMode>
                            <!-- Otherwise root would unpack files that belong to the builder's user ID. -->
                            <overrideUid>0</overrideUid>
                            <overrideUserName>root</overrideUserName>
                            <overrideGid>0</overrideGid>
                            <overrideGroupName>root</overrideGroupName>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-install-plugin</artifactId>
                <executions>
                    <execution>
                        <id>client</id>
                        <phase>install</phase>
                        <goals>
                            <goal>install-file</goal>
                        </goals>
                        <configuration>
                            <file>${client.folder}/${client.name}.jar</file>
                            <sources>${client.folder}/${client.name}-sources.jar</sources>
                            <javadoc>${client.folder}/${client.name}-javadoc.jar</javadoc>
                            <pomFile>${client.folder}/pom.xml</pomFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-maven-plugin</artifactId>
                <configuration>
                    <jvmArguments>${native.arguments}</jvmArguments>
                </configuration>
                <executions>
                    <execution>
                        <goals>
                            <goal>build-info</goal>
                        </goals>
                    </execution>
                    <!-- The shade plugin builds the jar. -->
                    <execution>
                        <id>repackage</id>
                        <phase>none</phase>
                    </execution>
                    <!-- ./mvnw spring-boot:run starts 20 nodes for experiments; java -jar starts one node. -->
                    <execution>
                        <id>default-cli</id>
                        <configuration>
                            <commandlineArguments>--local-cluster ${spring-boot.run.arguments}</commandlineArguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!--
          The static checks, which CI adds to the tests. Error Prone uses the internals of javac, and each javac has new
          warnings, so this profile requires the tested JDK.
        -->
        <profile>
            <id>strict</id>
            <properties>
                <jdk.versions>[25,26)</jdk.versions>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <annotationProcessorPaths combine.children="append">
                                <path>
                                    <groupId>com.google.errorprone</groupId>
                                    <artifactId>error_prone_core</artifactId>
                                    <version>${error-prone.version}</version>
                                </path>
                                <path>
                                    <groupId>com.uber.nullaway</groupId>
                                    <artifactId>nullaway</artifactId>
                                    <version>${nullaway.version}</version>
                                </path>
                            </annotationProcessorPaths>
                            <compilerArgs combine.children="append">
                                <!--
                                  All of javac's warnings, except three that say nothing about our code:
                                  processing (no processor claimed the annotations of Spring and JUnit),
                                  classfile (oddities in the class files of libraries),
                                  serial (exceptions without serialVersionUID: nothing here is ever serialized).
                                -->
                                <arg>-Xlint:all,-processing,-classfile,-serial</arg>
                                <arg>-Werror</arg>
                                <arg>-XDcompilePolicy=simple</arg>
                                <arg>--should-stop=ifError=FLOW</arg>
                                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                                <!-- Error Prone's own use of sun.misc.Unsafe would print a warning on every build. -->
                                <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                            </compilerArgs>
                        </configuration>
                    </plugin>
                    <plugin>
                        <groupId>com.diffplug.spotless</groupId>
                        <artifactId>spotless-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <phase>verify</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-checkstyle-plugin</artifactId>
                        <executions>
                            <execution>
                                <phase>verify</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!--
          For fast iteration: ./mvnw -Pfast test runs the tests that need no seeds, sockets or containers;
          -Dtest=SomeTest runs one test of any kind. The image is also compiled with this profile. The output goes to a
          separate directory, so that the profile "strict" reuses no class of these builds.
        -->
        <profile>
            <id>fast</id>
            <properties>
                <build.folder>${project.basedir}/target/fast</build.folder>
                <excludedGroups>seeds,long</excludedGroups>
                <license.skipAddThirdParty>true</license.skipAddThirdParty>
            </properties>
        </profile>
        <!--
          Mutation testing, which reports the small code changes that no test detects: ./mvnw -Pfast,mutation
          test-compile org.pitest:pitest-maven:mutationCoverage. See testing.md.
        -->
        <profile>
            <id>mutation</id>
            <properties>
                <pitest.version>1.30.2</pitest.version>
                <pitest-junit5.version>1.2.3</pitest-junit5.version>
                <mutated>io.kadmos.dht.register.*,io.kadmos.dht.slot.*,io.kadmos.dht.storage.*,io.kadmos.dht.record.*</mutated>
                <noticed.by>io.kadmos.dht.*Test</noticed.by>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.pitest</groupId>
                        <artifactId>pitest-maven</artifactId>
                        <version>${pitest.version}</version>
                        <configuration>
                            <targetClasses>${mutated}</targetClasses>
                            <targetTests>${noticed.by}</targetTests>
                            <excludedClasses>*Test,*Mutant</excludedClasses>
                            <threads>2</threads>
                            <jvmArgs>
                                <jvmArg>-XX:+EnableDynamicAgentLoading</jvmArg>
                                <jvmArg>--enable-native-access=ALL-UNNAMED</jvmArg>
                            </jvmArgs>
                        </configuration>
                        <dependencies>
                            <dependency>
                                <groupId>org.pitest</groupId>
                                <artifactId>pitest-junit5-plugin</artifactId>
                                <version>${pitest-junit5.version}</version>
                            </dependency>
                        </dependencies>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Trains an AOT cache for the jar, and saves it next to the jar as kadmos.aot, for the benchmarks. -->
        <profile>
            <id>aot</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <version>${exec-plugin.version}</version>
                        <executions>
                            <execution>
                                <id>train</id>
                                <phase>package</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>java</executable>
                                    <toolchain>jdk</toolchain>
                                    <outputFile>${project.build.directory}/training.log</outputFile>
                                    <arguments>
                                        <argument>-XX:+IgnoreUnrecognizedVMOptions</argument>
                                        <argument>@src/main/jvm.options</argument>
                                        <argument>-Xmx512m</argument>
                                        <argument>-XX:AOTCacheOutput=${project.build.directory}/kadmos.aot</argument>
                                        <argument>-cp</argument>
                                        <argument>${project.build.directory}/${project.build.finalName}.jar</argument>
                                        <argument>io.kadmos.Training</argument>
                                    </arguments>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- The benchmarks, which only this profile compiles. See developing.md. -->
        <profile>
            <id>benchmark</id>
            <dependencies>
                <dependency>
                    <groupId>org.openjdk.jmh</groupId>
                    <artifactId>jmh-core</artifactId>
                    <version>${jmh.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.hdrhistogram</groupId>
                    <artifactId>HdrHistogram</artifactId>
                    <version>${hdrhistogram.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>io.etcd</groupId>
                    <artifactId>jetcd-core</artifactId>
                    <version>${jetcd.version}</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
            <properties>
                <jmh.version>1.37</jmh.version>
                <hdrhistogram.version>2.2.2</hdrhistogram.version>
                <jetcd.version>0.8.7</jetcd.version>
                <benchmark.classes>${project.build.directory}/benchmark-classes</benchmark.classes>
                <!-- An earlier version, for the store kadmos-released. -->
                <released.jar>released.jar</released.jar>
                <benchmark.arguments>-Dreleased.jar=${released.jar} -Dpackaged.jar=${project.build.directory}/${project.build.finalName}.jar ${native.arguments} -cp ${benchmark.classes}${path.separator}%classpath</benchmark.arguments>
                <benchmark>Load</benchmark>
                <load/>
                <micro>-wi 3 -w 1 -i 5 -r 1 -f 1</micro>
            </properties>
            <build>
                <plugins>
                    <!-- For editors. The phase follows the compilation of the tests, which must not include this root. -->
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>build-helper-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>benchmarks</id>
                                <phase>process-test-classes</phase>
                                <goals>
                                    <goal>add-test-source</goal>
                                </goals>
                                <configuration>
                                    <sources>
                                        <source>src/benchmark/java</source>
                                    </sources>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>benchmarks</id>
                                <goals>
                                    <goal>testCompile</goal>
                                </goals>
                                <configuration>
                                    <compileSourceRoots>${project.basedir}/src/benchmark/java</compileSourceRoots>
                                    <outputDirectory>${benchmark.classes}</outputDirectory>
                                    <generatedTestSourcesDirectory>${project.build.directory}/generated-benchmark-sources</generatedTestSourcesDirectory>
                                    <!-- Plain javac, as in the profile "fast", with which benchmarks are run. -->
                                    <compilerArgs combine.self="override">
                                        <arg>-J-XX:TieredStopAtLevel=1</arg>
                                    </compilerArgs>
                                    <annotationProcessorPaths combine.self="override">
                                        <path>
                                            <groupId>org.openjdk.jmh</groupId>
                                            <artifactId>jmh-generator-annprocess</artifactId>
                                            <version>${jmh.version}</version>
                                        </path>
                                    </annotationProcessorPaths>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <version>${exec-plugin.version}</version>
                        <configuration>
                            <executable>java</executable>
                            <toolchain>jdk</toolchain>
                            <classpathScope>test</classpathScope>
                        </configuration>
                        <executions>
                            <execution>
                                <id>load</id>
                                <configuration>
                                    <commandlineArgs>${benchmark.arguments} io.kadmos.benchmark.${benchmark}Benchmark ${load}</commandlineArgs>
                                </configuration>
                            </execution>
                            <execution>
                                <id>micro</id>
                                <configuration>
                                    <commandlineArgs>${benchmark.arguments} org.openjdk.jmh.Main -bm avgt -tu us ${micro}</commandlineArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!--
          ./mvnw verify -Plong runs exactly the tests that ./mvnw verify leaves out: containers, the browser, proxies,
          disk faults, scaling and more seeds.
        -->
        <profile>
            <id>long</id>
            <properties>
                <groups>long</groups>
                <unit.compiler/>
                <excludedGroups/>
                <!-- Otherwise the shade plugin would merge the libraries into the shaded jar of an earlier build. -->
                <maven.jar.forceCreation>true</maven.jar.forceCreation>
            </properties>
            <build>
                <plugins>
                    <!-- RecipesIT runs the generator as a program; it is on no class path. -->
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>openapi-generator</id>
                                <phase>pre-integration-test</phase>
                                <goals>
                                    <goal>copy</goal>
                                </goals>
                                <configuration>
                                    <artifactItems>
                                        <artifactItem>
                                            <groupId>org.openapitools</groupId>
                                            <artifactId>openapi-generator-cli</artifactId>
                                            <version>7.27.0</version>
                                        </artifactItem>
                                    </artifactItems>
                                    <outputDirectory>${project.build.directory}/tools</outputDirectory>
                                    <stripVersion>true</stripVersion>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- A test that is selected by name runs regardless of its tags, and prints to the console. -->
        <profile>
            <id>named-integration-test</id>
            <activation>
                <property>
                    <name>it.test</name>
                </property>
            </activation>
            <properties>
                <excludedGroups/>
                <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
            </properties>
        </profile>
        <profile>
            <id>named-test</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <unit.compiler/>
                <excludedGroups/>
                <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
            </properties>
        </profile>
    </profiles>
</project>
