<?xml version="1.0" encoding="UTF-8"?>
<!-- The POM of the Java client. The build of Kadmos fills in the versions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.kadmos</groupId>
    <artifactId>kadmos-client</artifactId>
    <version>@project.version@</version>
    <name>Kadmos client</name>
    <description>The client of the Kadmos key-value store, for Java 17 and later.</description>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <dependencies>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
            <version>@jackson-bom.version@</version>
        </dependency>
    </dependencies>
</project>
