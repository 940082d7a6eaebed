package dev.ensembled.git;

import org.eclipse.jgit.lib.Config;
import org.eclipse.jgit.storage.file.FileBasedConfig;
import org.eclipse.jgit.util.FS;
import org.eclipse.jgit.util.SystemReader;

/**
 * Prevents JGit from reading the system and user Git configuration, where an {@code insteadOf}, a proxy or a disabled
 * certificate check could change what the daemon fetches. JGit has one reader per process.
 */
final class IsolatedSystemReader extends SystemReader.Delegate {
    private static final IsolatedSystemReader INSTANCE = new IsolatedSystemReader(SystemReader.getInstance());

    private IsolatedSystemReader(SystemReader delegate) {
        super(delegate);
    }

    static void install() {
        if (SystemReader.getInstance() != INSTANCE) {
            SystemReader.setInstance(INSTANCE);
        }
    }

    @Override
    public String getenv(String variable) {
        return "PATH".equals(variable) ? super.getenv(variable) : null;
    }

    @Override
    public FileBasedConfig openUserConfig(Config parent, FS fs) {
        return new NoConfig(parent, fs);
    }

    @Override
    public FileBasedConfig openSystemConfig(Config parent, FS fs) {
        return new NoConfig(parent, fs);
    }

    @Override
    public FileBasedConfig openJGitConfig(Config parent, FS fs) {
        return new NoConfig(parent, fs);
    }

    /** A configuration that exists in memory only. */
    private static final class NoConfig extends FileBasedConfig {
        NoConfig(Config parent, FS fs) {
            super(parent, null, fs);
        }

        @Override
        public void load() {
            // There is no file.
        }

        @Override
        public void save() {
            // There is no file, so JGit repeats its file system measurements after a restart.
        }

        @Override
        public boolean isOutdated() {
            return false;
        }
    }
}
