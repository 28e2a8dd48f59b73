<?xml version="1.0" encoding="UTF-8"?>
<!-- The contents of kadmos-client-<version>.jar. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>classes</id>
    <formats>
        <format>jar</format>
    </formats>
    <includeBaseDirectory>false</includeBaseDirectory>
    <fileSets>
        <fileSet>
            <directory>${client.folder}/classes</directory>
            <outputDirectory/>
        </fileSet>
        <fileSet>
            <directory>${client.folder}/module</directory>
            <outputDirectory/>
        </fileSet>
    </fileSets>
    <files>
        <file>
            <source>LICENSE</source>
            <outputDirectory>META-INF</outputDirectory>
        </file>
    </files>
</assembly>
