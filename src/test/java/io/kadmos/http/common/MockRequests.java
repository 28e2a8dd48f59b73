package io.kadmos.http.common;

import java.lang.reflect.Proxy;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.connection.ServedConnection.Control;

/** Requests for handlers that are tested without a web server. */
final class MockRequests {

    private MockRequests() {}

    /** A request on a connection that ignores every call. */
    static MockHttpServletRequest connected(String method, String path) {
        MockHttpServletRequest request = new MockHttpServletRequest(method, path);
        connect(request);
        return request;
    }

    /** Attaches a connection that ignores every call. */
    static void connect(MockHttpServletRequest request) {
        request.setAttribute(ServedConnection.ATTRIBUTE, Proxy.newProxyInstance(Control.class.getClassLoader(),
                new Class<?>[]{Control.class}, (_, _, _) -> null));
    }
}
