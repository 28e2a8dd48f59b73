package io.kadmos.cli.common;

/** A command whose arguments have been parsed. */
public interface CliAction {

    /**
     * Runs the command.
     *
     * @throws Failure if the exit code must not be 0
     */
    void run(Terminal terminal);
}
