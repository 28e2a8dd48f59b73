package io.kadmos.http.admin;

import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** {@code /cluster/files}: whether the tokens, policies and keys in this node's files are in force. */
@RestController
final class FilesController {

    private final ReloadedFiles files;

    FilesController(ReloadedFiles files) {
        this.files = files;
    }

    record FilesView(List<ReloadedFiles.State> files) {}

    @GetMapping("/cluster/files")
    FilesView files() {
        return new FilesView(files.states());
    }
}
