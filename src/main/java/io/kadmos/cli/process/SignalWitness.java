package io.kadmos.cli.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;

/**
 * Tells whether a signal was sent to the whole process group, as for Ctrl-C, or to this process alone. Java does not
 * know the sender of a signal, so this class runs an idle shell, which only a signal to the group ends.
 */
final class SignalWitness implements AutoCloseable {

    private final Optional<Process> shell = start();

    private static Optional<Process> start() {
        try {
            return Optional.of(new ProcessBuilder("/bin/sh", "-c", "read -r line && echo")
                    .redirectError(Redirect.DISCARD).start());
        } catch (IOException _) { // Windows, where every process of a console receives Ctrl-C
            return Optional.empty();
        }
    }

    /** Ends the witness. A process cannot respond while a fatal signal is pending, so this needs no timeout. */
    boolean askWhetherSignalled() {
        try {
            if (shell.isPresent()) {
                shell.get().getOutputStream().write('\n');
                shell.get().getOutputStream().flush();
                return shell.get().getInputStream().read() < 0;
            }
            return true;
        } catch (IOException _) { // the process has ended
            return true;
        }
    }

    @Override
    public void close() {
        shell.ifPresent(Process::destroyForcibly);
    }
}
