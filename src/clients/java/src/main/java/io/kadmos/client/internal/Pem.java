package io.kadmos.client.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads certificates and private keys from PEM files, which may also contain other blocks and comments. */
final class Pem {

    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_ZERO = {2, 1, 0};

    private Pem() {}

    /** Returns at least one certificate. */
    static List<Certificate> certificates(Path file) {
        String expected = "a certificate";
        try {
            List<Certificate> certificates = new ArrayList<>();
            for (MatchResult block : blocks(file, "(TRUSTED |X509 )?CERTIFICATE", expected)) {
                certificates.add(CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(content(block))));
            }
            return certificates;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new ClientFailure(requirement(file, expected), e);
        }
    }

    /** Reads the private key that belongs to a public key, in the format PKCS #8, PKCS #1 or SEC 1. */
    static PrivateKey privateKey(Path file, PublicKey publicKey) {
        String expected = "an unencrypted private key";
        try {
            MatchResult block = blocks(file, "(RSA |EC )?PRIVATE KEY", expected).get(0);
            byte[] key = block.group(1) == null ? content(block) : toPkcs8(content(block), publicKey);
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(key));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new ClientFailure(requirement(file, expected) + ", of the type " + publicKey.getAlgorithm()
                    + " like its certificate", e);
        }
    }

    private static List<MatchResult> blocks(Path file, String label, String expected) {
        try (InputStream in = Files.newInputStream(file)) {
            List<MatchResult> blocks = Pattern.compile("-BEGIN " + label + "-+([^-]+)-+END")
                    .matcher(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1)).results().toList();
            if (blocks.isEmpty()) {
                throw new ClientFailure(requirement(file, expected));
            }
            return blocks;
        } catch (IOException e) {
            throw ClientFailure.unreadable(file, e);
        }
    }

    private static byte[] content(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static String requirement(Path file, String expected) {
        return file + " must contain " + expected + " in PEM format";
    }

    /** Java reads only PKCS #8, which adds a version and the algorithm. The public key begins with that algorithm. */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] encoded = publicKey.getEncoded();
        int start = 2 + (encoded[1] < 0 ? encoded[1] & Byte.MAX_VALUE : 0);
        byte[] algorithm = Arrays.copyOfRange(encoded, start, start + 2 + encoded[start + 1]);
        return element(SEQUENCE, VERSION_ZERO, algorithm, element(OCTET_STRING, key));
    }

    /** An ASN.1 element of less than 64 KiB, with the shortest form of its length as DER requires. */
    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> Byte.SIZE);
        } else if (length > Byte.MAX_VALUE) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
