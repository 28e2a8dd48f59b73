<?xml version="1.0" encoding="UTF-8"?>
<!-- The contents of kadmos-<version>.tar.gz. Modes are explicit, so that they do not depend on the builder's umask. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>archive</id>
    <formats>
        <format>tar.gz</format>
    </formats>
    <files>
        <file>
            <source>src/dist/bin/kadmos</source>
            <destName>bin/kadmos</destName>
            <fileMode>0755</fileMode>
        </file>
        <file>
            <source>${project.build.directory}/${project.build.finalName}.jar</source>
            <destName>lib/kadmos.jar</destName>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>src/main/jvm.options</source>
            <destName>conf/jvm.options</destName>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>src/dist/conf/application.example.yml</source>
            <destName>conf/application.example.yml</destName>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>src/dist/systemd/kadmos.service</source>
            <destName>systemd/kadmos.service</destName>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>LICENSE</source>
            <destName>LICENSE</destName>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>src/main/resources/META-INF/THIRD-PARTY-NOTICES.txt</source>
            <destName>THIRD-PARTY-NOTICES.txt</destName>
            <fileMode>0644</fileMode>
        </file>
    </files>
</assembly>
