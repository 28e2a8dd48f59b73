<?xml version="1.0" encoding="UTF-8"?>
<!-- The contents of kadmos-client-<version>-sources.jar: the files that the execution "client" in pom.xml compiles. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>sources</id>
    <formats>
        <format>jar</format>
    </formats>
    <includeBaseDirectory>false</includeBaseDirectory>
    <fileSets>
        <fileSet>
            <directory>src/main/java</directory>
            <outputDirectory/>
            <includes>
                <include>io/kadmos/client/**</include>
                <include>io/kadmos/format/DotSegments.java</include>
                <include>io/kadmos/format/Json.java</include>
            </includes>
        </fileSet>
    </fileSets>
    <files>
        <file>
            <source>LICENSE</source>
            <outputDirectory>META-INF</outputDirectory>
        </file>
        <file>
            <source>src/dist/client/module-info.java</source>
        </file>
    </files>
</assembly>
