package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/** A small volume for the exclusive use of one test. Mounting requires root; for other users, the test is skipped. */
public final class TestVolume implements AutoCloseable {

    private static final int MIB = 1 << 20;
    private static final int MAX_FREEZE_SECONDS = 60;

    private final Path path;
    private boolean isFailing;

    private TestVolume(Path path) {
        this.path = path;
    }

    /** Mounts an in-memory volume on an empty directory. */
    public static TestVolume inMemory(Path directory, int mebibytes) throws IOException {
        assumeRoot();
        run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString());
        return new TestVolume(directory);
    }

    /** Mounts an in-memory volume that holds a limited number of files and directories. */
    public static TestVolume withInodes(Path directory, int mebibytes, int inodes) throws IOException {
        assumeRoot();
        run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m,nr_inodes=" + inodes, "tmpfs", directory.toString());
        return new TestVolume(directory);
    }

    /** Mounts a volume that can freeze or fail on an empty directory. The backing file is next to the directory. */
    public static TestVolume ofFile(Path directory, int mebibytes) throws IOException {
        return ofFile(directory, mebibytes, "mkfs.ext4");
    }

    /** Mounts a btrfs volume on an empty directory. The backing file is next to the directory. */
    public static TestVolume btrfs(Path directory, int mebibytes) throws IOException {
        Assumptions.assumeTrue(Files.exists(Path.of("/sbin/mkfs.btrfs")), "needs the package btrfs-progs");
        return ofFile(directory, mebibytes, "/sbin/mkfs.btrfs");
    }

    private static TestVolume ofFile(Path directory, int mebibytes, String format) throws IOException {
        assumeRoot();
        String image = imageOf(directory);
        run("truncate", "-s", mebibytes + "M", image);
        run(format, "-q", image);
        run("mount", "-o", "loop", image, directory.toString());
        return new TestVolume(directory);
    }

    /**
     * Makes writes hang. The volume always thaws after a minute, because a process that is blocked on such a write
     * cannot be killed.
     */
    public void freeze() throws IOException {
        new ProcessBuilder("sh", "-c", "sleep " + MAX_FREEZE_SECONDS + "; fsfreeze --unfreeze '" + path + "'")
                .start();
        run("fsfreeze", "--freeze", path.toString());
    }

    /** Lets writes complete again. */
    public void thaw() throws IOException {
        run("fsfreeze", "--unfreeze", path.toString());
    }

    /** Makes the device reject writes by making its backing file immutable, so that fsync fails with EIO. */
    public void fail() throws IOException {
        run("chattr", "+i", imageOf(path));
        isFailing = true;
    }

    /** Mounts the volume again on a working device. Data that had only reached the page cache is lost. */
    public void heal() throws IOException {
        close();
        run("mount", "-o", "loop", imageOf(path), path.toString());
    }

    /** Remounts the volume with {@code noexec}. */
    public void forbidExecution() throws IOException {
        run("mount", "-o", "remount,noexec", path.toString());
    }

    /** Remounts the volume with {@code exec}. */
    public void allowExecution() throws IOException {
        run("mount", "-o", "remount,exec", path.toString());
    }

    /** Writes all changes to the device. btrfs frees space only then. */
    public void sync() throws IOException {
        run("sync", "--file-system", path.toString());
    }

    public long freeBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    /** Uses up all remaining space, as another program might. Returns the file that occupies the space. */
    public Path fill() throws IOException {
        Path neighbour = path.resolve("neighbour");
        try (OutputStream out = Files.newOutputStream(neighbour)) {
            while (true) {
                out.write(new byte[MIB]);
            }
        } catch (IOException e) { // no space left, as intended
            return neighbour;
        }
    }

    /** Uses up all remaining inodes with empty files, as another program might. Returns the files. */
    public List<Path> takeInodes() {
        List<Path> files = new ArrayList<>();
        try {
            while (true) {
                files.add(Files.createTempFile(path, "neighbour", ""));
            }
        } catch (IOException e) { // no inode left, as intended
            return files;
        }
    }

    @Override
    public void close() throws IOException {
        run("umount", path.toString());
        if (isFailing) {
            run("chattr", "-i", imageOf(path));
            isFailing = false;
        }
    }

    private static String imageOf(Path directory) {
        return directory + ".image";
    }

    private static void assumeRoot() {
        Assumptions.assumeTrue(OS.LINUX.isCurrentOs(), "test volumes need the mount command of Linux");
        Assumptions.assumeTrue(System.getProperty("user.name").equals("root"), "only root may mount a volume");
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException(Arrays.toString(command) + " ended with " + status + ": " + output);
        }
    }
}
