package io.rollcall.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Reads snippets from the guides, so that a test runs what users copy. */
public final class Guides {
    private Guides() {}

    public static String text(String page) throws IOException {
        return Files.readString(findDirectory().resolve(page));
    }

    /** Returns the first snippet in {@code language} below a heading. */
    public static String snippet(String page, String heading, String language) throws IOException {
        Matcher matcher = Pattern.compile("(?s)# " + Pattern.quote(heading) + "\\R.*?```" + language + "\\R(.*?)```")
                .matcher(text(page));
        assertThat(matcher.find()).as("%s below \"%s\"", language, heading).isTrue();
        return matcher.group(1);
    }

    /** Returns an initializer that adds YAML, which overrides only the application's default properties. */
    public static ApplicationContextInitializer<ConfigurableApplicationContext> addYaml(String yaml) {
        YamlPropertiesFactoryBean parser = new YamlPropertiesFactoryBean();
        parser.setResources(new ByteArrayResource(yaml.getBytes(UTF_8)));
        Properties properties = parser.getObject();
        return context -> context.getEnvironment()
                .getPropertySources()
                .addBefore("defaultProperties", new PropertiesPropertySource("guide", properties));
    }

    /** The module for Spring Boot 3.5 runs these tests one directory deeper. */
    private static Path findDirectory() {
        Path directory = Path.of("../../docs/guides");
        return Files.isDirectory(directory) ? directory : Path.of("..").resolve(directory);
    }
}
