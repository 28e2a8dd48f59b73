package io.kadmos.http.admin;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** {@code /cluster/files}: whether the tokens, policies and keys in this node's files are in force. */
@RestController
final class FilesController {

    private final ReloadedFiles files;

    FilesController(ReloadedFiles files) {
        this.files = files;
    }

    @GetMapping("/cluster/files")
    ReloadedFiles.View files() {
        return files.view();
    }
}
