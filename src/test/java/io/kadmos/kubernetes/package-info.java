/** Tests of the Kubernetes API client and the StatefulSet logic, with a fake API server. */
@NullMarked
package io.kadmos.kubernetes;

import org.jspecify.annotations.NullMarked;
