package io.rollcall.docs.guide;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The configuration that {@code @SpringBootTest} finds. */
@SpringBootApplication
public class OrderApplication {}
