package reference;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application with one route. */
@SpringBootApplication
@RestController
public class Reference {

    public static void main(String[] arguments) {
        SpringApplication.run(Reference.class, arguments);
    }

    @GetMapping("/")
    String hello() {
        return "hello";
    }
}
