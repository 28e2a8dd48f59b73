package io.kadmos.suite.clients;

/** A language that has a client. */
enum ClientLanguage {

    JAVA("java"), PYTHON("python"), JAVASCRIPT("js");

    private final String blockName;

    ClientLanguage(String blockName) {
        this.blockName = blockName;
    }

    /** The name of the language in a code block of the manual. */
    String blockName() {
        return blockName;
    }
}
