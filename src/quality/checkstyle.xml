<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
        "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!--
  The hard limits of the code style. The formatter handles layout, and ArchitectureTest checks dependencies. A justified
  exception needs @SuppressWarnings("checkstyle:<name or id of the check>") and a comment that gives the reason.
-->
<module name="Checker">
    <property name="charset" value="UTF-8"/>
    <property name="severity" value="error"/>
    <property name="fileExtensions" value="java"/>

    <module name="SuppressWarningsFilter"/>
    <!-- Test names describe what they check, so tests need no Javadoc. Tests and benchmarks may print. -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="MissingJavadoc.*"/>
        <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    </module>
    <module name="SuppressionSingleFilter">
        <property name="id" value="ConsoleOutput"/>
        <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    </module>

    <!--
      Files that may catch errors: tests; the top-level handlers of threads, which all call FatalErrorHandler; callers of
      method handles, which declare Throwable; and the loaders of native libraries that may be missing.
    -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="IllegalCatch"/>
        <property name="files" value="[\\/]src[\\/]test[\\/]|[\\/](VertxEventLoop|DiskWriter|ReloadTimer|NativeCalls|Inodes|UdpOffload|RocksLibrary|NativeAesGcm)\.java$"/>
    </module>

    <!-- Comments do not count, so that none is shortened to fit. -->
    <module name="RegexpSingleline">
        <property name="format" value="^(?!\s*(/\*|\*|//))"/>
        <property name="maximum" value="400"/>
        <property name="message" value="The file has more than 400 lines, not counting comments."/>
    </module>
    <module name="LineLength">
        <property name="max" value="120"/>
        <property name="ignorePattern" value="^(package|import) |https?://"/>
    </module>
    <module name="FileTabCharacter"/>
    <module name="RegexpSingleline">
        <property name="id" value="BlockTag"/>
        <property name="format" value="^\s*/?\*+\s*[^\s*].*\s@(throws|param|return)\s"/>
        <property name="message" value="A block tag must begin its line, or Javadoc treats it as text."/>
    </module>

    <module name="TreeWalker">
        <module name="SuppressWarningsHolder"/>

        <module name="MethodLength">
            <property name="max" value="50"/>
        </module>
        <!-- Records are exempt: their components are named where they are used. -->
        <module name="ParameterNumber">
            <property name="max" value="6"/>
            <property name="tokens" value="METHOD_DEF"/>
            <property name="ignoreOverriddenMethods" value="true"/>
        </module>
        <!-- A statement nested inside three others is too deep. An "else if" is at the same depth as its "if". -->
        <module name="MatchXpath">
            <property name="id" value="Nesting"/>
            <property name="query" value="//(LITERAL_IF[not(parent::LITERAL_ELSE)]|LITERAL_FOR|LITERAL_WHILE|LITERAL_DO|LITERAL_TRY|LITERAL_SWITCH|LITERAL_SYNCHRONIZED)[count(ancestor::LITERAL_IF[not(parent::LITERAL_ELSE)]|ancestor::LITERAL_FOR|ancestor::LITERAL_WHILE|ancestor::LITERAL_DO|ancestor::LITERAL_TRY|ancestor::LITERAL_SWITCH|ancestor::LITERAL_SYNCHRONIZED) >= 3]"/>
            <message key="matchxpath.match" value="Nesting is deeper than 3."/>
        </module>
        <module name="NeedBraces"/>
        <!-- An error must reach FatalErrorHandler, which stops the node. -->
        <module name="IllegalCatch">
            <property name="illegalClassNames" value="Throwable, Error, AssertionError, VirtualMachineError, OutOfMemoryError, StackOverflowError, InternalError, LinkageError, UnsatisfiedLinkError, NoClassDefFoundError, ExceptionInInitializerError"/>
        </module>

        <module name="AvoidStarImport"/>
        <module name="RedundantImport"/>
        <module name="UnusedImports"/>

        <!-- Rejects meaningless names. "Datagram" is allowed; "DataStore" and "StoreUtils" are not. -->
        <module name="TypeName">
            <property name="format" value="^(?!(Impl|Manager|Util|Helper|Base|Abstract|Data|Info|Common)s?([A-Z0-9]|$))(?!.*(Impl|Manager|Util|Helper|Base|Abstract|Data|Info|Common)s?$)[A-Z][a-zA-Z0-9]*$"/>
            <message key="name.invalidPattern" value="The name ''{0}'' begins or ends with a word that says nothing: name what the type is."/>
        </module>

        <module name="ConstantName">
            <property name="format" value="^(?!(.*_)?(MOST|LEAST|LONGEST|SHORTEST|LARGEST|SMALLEST|AT_ONCE|UNDER_WAY)(_|$))"/>
            <message key="name.invalidPattern" value="The name of the limit ''{0}'' must begin with MAX_, MIN_ or MAX_CONCURRENT_."/>
        </module>

        <module name="MissingJavadocType">
            <property name="scope" value="public"/>
        </module>
        <!-- Methods of one or two lines need no Javadoc. -->
        <module name="MissingJavadocMethod">
            <property name="scope" value="public"/>
            <property name="tokens" value="METHOD_DEF"/>
            <property name="minLineCount" value="2"/>
            <property name="allowedAnnotations" value="Override"/>
        </module>

        <module name="RegexpSinglelineJava">
            <property name="id" value="ConsoleOutput"/>
            <property name="format" value="System\.(out|err)\b"/>
            <property name="ignoreComments" value="true"/>
            <property name="message" value="Log instead of printing."/>
        </module>
        <module name="RegexpSinglelineJava">
            <property name="id" value="AuthorTag"/>
            <property name="format" value="@author"/>
            <property name="message" value="The history knows who wrote it."/>
        </module>
        <module name="TodoComment">
            <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
            <message key="todo.match" value="Finish it, or open an issue."/>
        </module>
    </module>
</module>
