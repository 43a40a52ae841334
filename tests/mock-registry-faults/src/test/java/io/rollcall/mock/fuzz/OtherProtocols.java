package io.rollcall.mock.fuzz;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Generates valid and invalid Eureka, Consul and Nacos requests. None of the requests is a long poll. */
final class OtherProtocols {
    private OtherProtocols() {}

    /** A request before its request line and headers are serialized. */
    record Request(String method, String target, String type, String body) {}

    static Request generate(SeededRandom random) {
        return switch (random.nextInt(3)) {
            case 0 -> eureka(random);
            case 1 -> consul(random);
            default -> nacos(random);
        };
    }

    private static Request eureka(SeededRandom random) {
        String root = random.pick("/eureka", "/eureka/v2");
        String app = root + "/apps/" + encode(Names.service(random));
        String instance = app + "/" + encode(Names.id(random));
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> {
                String name = Names.service(random);
                boolean isXml = random.oneIn(2);
                yield new Request(
                        "POST",
                        root + "/apps/" + encode(name),
                        isXml ? "application/xml" : "application/json",
                        isXml ? xml(random, name) : "{\"instance\":" + info(random, name) + "}");
            }
            case 3 -> withoutBody("PUT", instance + "?lastDirtyTimestamp=" + text(random));
            case 4 -> withoutBody(random.pick("PUT", "DELETE"), instance + "/status?value=" + text(random));
            case 5 -> withoutBody("PUT", instance + "/metadata?" + text(random) + "=" + text(random));
            case 6 -> withoutBody(random.pick("DELETE", "GET"), instance);
            case 7 -> withoutBody("GET", root + "/" + random.pick("vips/", "svips/", "instances/") + text(random));
            default -> withoutBody("GET", root + random.pick("/apps", "/apps/", "/apps/delta"));
        };
    }

    private static String info(SeededRandom random, String app) {
        List<String> fields = new ArrayList<>();
        fields.add("\"app\":" + quote(app));
        fields.add("\"instanceId\":" + quote(Names.id(random)));
        fields.add("\"hostName\":" + quote(random.oneIn(5) ? random.latin(20) : "host"));
        fields.add("\"ipAddr\":" + quote(random.oneIn(5) ? random.latin(20) : "10.0.0.1"));
        fields.add("\"port\":" + random.pick("{\"$\":80,\"@enabled\":\"true\"}", "{\"$\":\"x\"}", "80", "[]", "null"));
        fields.add("\"dataCenterInfo\":"
                + random.pick(
                        "{\"@class\":\"com.netflix.appinfo.MyDataCenterInfo\",\"name\":\"MyOwn\"}",
                        "{}",
                        "{\"a b\":{\"@<\":1}}",
                        "1"));
        fields.add("\"metadata\":"
                + random.pick("{\"@class\":\"x\"}", "{\"a\":[1]}", "{\"<\":\"&\"}", "{\"weight\":\"x\"}"));
        fields.add("\"status\":" + random.pick("\"UP\"", "\"up\"", "7", "\"OUT_OF_SERVICE\"", "{}"));
        fields.add("\"leaseInfo\":" + random.pick("{\"durationInSecs\":999999999}", "{\"durationInSecs\":-1}", "[]"));
        return "{" + String.join(",", fields) + "}";
    }

    private static String xml(SeededRandom random, String app) {
        String prolog = random.pick(
                "",
                "<?xml version=\"1.0\"?>",
                "<?xml version=\"1.0\" encoding=\"UTF-16\"?>",
                "<!DOCTYPE x [<!ENTITY e SYSTEM \"http://127.0.0.1:1/\">]>",
                "<!DOCTYPE x [<!ENTITY e \"eeeeeeeeee\"><!ENTITY f \"&e;&e;&e;&e;&e;&e;&e;&e;&e;&e;\">]>");
        String note =
                random.pick("&f;", "&e;", "&lt;", "&#0;", "&#x10FFFF;", "]]>", "<![CDATA[<]]>", "<!-- -- -->", "<?x?>");
        String nestedXml = "<a>".repeat(random.pick(1, 15, 16, 5_000));
        String instanceXml = "<instance><app>" + app.replace("<", "&lt;").replace("&", "&amp;")
                + "</app><hostName>host</hostName><ipAddr>10.0.0.1</ipAddr><port enabled=\"true\">80</port>"
                + "<dataCenterInfo><name>MyOwn</name></dataCenterInfo><metadata><note>" + note
                + "</note></metadata></instance>";
        return prolog + (random.oneIn(5) ? nestedXml : instanceXml);
    }

    private static Request consul(SeededRandom random) {
        String id = encode(Names.id(random));
        String service = encode(Names.service(random));
        return switch (random.nextInt(9)) {
            case 0, 1, 2 -> new Request("PUT", "/v1/agent/service/register", "application/json", definition(random));
            case 3 -> withoutBody("PUT", "/v1/agent/check/" + random.pick("pass/", "warn/", "fail/") + "service:" + id);
            case 4 ->
                new Request(
                        "PUT",
                        "/v1/agent/check/update/service:" + id,
                        "",
                        "{\"Status\":" + quote(random.pick("passing", "critical", "x")) + ",\"Output\":"
                                + quote(random.latin(300)) + "}");
            case 5 ->
                withoutBody(
                        "PUT", "/v1/agent/service/" + random.pick("deregister/", "maintenance/") + id + "?enable=true");
            case 6 ->
                withoutBody(
                        "GET", "/v1/health/" + random.pick("service/", "checks/") + service + "?wait=" + text(random));
            case 7 ->
                withoutBody(
                        "GET", "/v1/catalog/service/" + service + "?tag=" + text(random) + "&filter=" + text(random));
            default ->
                withoutBody(
                        "GET", random.pick("/v1/catalog/services", "/v1/agent/services", "/v1/agent/service/" + id));
        };
    }

    private static String definition(SeededRandom random) {
        String check = "{\"TTL\":"
                + quote(random.pick("10s", "1ms", "-1s", "99999999999h", "1", "", "1s1s1s1s1s1s1s1s1s1s1s1s"))
                + ",\"DeregisterCriticalServiceAfter\":" + quote(random.pick("1m", "", "x", "999999999999h")) + "}";
        return "{\"Name\":" + quote(Names.service(random)) + ",\"ID\":" + quote(Names.id(random))
                + ",\"Port\":" + random.pick("80", "0", "\"80\"", "1e9", "null")
                + ",\"Tags\":" + random.pick("[]", "[\"a\",1,null,{}]", "\"a\"", "{}")
                + ",\"Meta\":" + random.pick("{}", "{\"a\":null}", "{\"weight\":\"x\"}", "[1]", "{\"consul.id\":\"x\"}")
                + ",\"Weights\":" + random.pick("{\"Passing\":5}", "{\"Passing\":-1}", "{\"Passing\":1e99}", "1")
                + "," + random.pick("\"Check\":" + check, "\"Checks\":[" + check + "," + check + "]", "\"Checks\":[1]")
                + "}";
    }

    private static Request nacos(SeededRandom random) {
        String parameters = "serviceName=" + encode(random.pick("", "g@@", "@@", "a@@b@@") + Names.service(random))
                + "&ip=" + random.pick("10.0.0.1", "host", "", "%zz", "::1") + "&port="
                + random.pick("80", "0", "x", "-1", "") + "&weight=" + random.pick("1", "1.5", "1e5", "-1", "NaN")
                + "&metadata=" + encode(random.pick("{}", "a=b", "=", "{", "{\"a\":{}}", random.latin(30)));
        String instance = random.pick("/nacos/v1/ns", "/nacos/v2/ns", "/nacos/v3/client/ns") + "/instance";
        return switch (random.nextInt(6)) {
            case 0 -> new Request("POST", instance, "application/x-www-form-urlencoded", parameters);
            case 1 -> withoutBody("POST", instance + "?" + parameters + "&heartBeat=" + random.pick("true", "x"));
            case 2 -> withoutBody("PUT", instance + "/beat?" + parameters);
            case 3 -> withoutBody(random.pick("DELETE", "GET", "PUT"), instance + "?" + parameters);
            case 4 -> withoutBody("GET", instance + "/list?" + parameters + "&clusters=" + text(random));
            default ->
                withoutBody("GET", "/nacos/v1/ns/service/list?pageNo=" + text(random) + "&pageSize=" + text(random));
        };
    }

    private static Request withoutBody(String method, String target) {
        return new Request(method, target, "", "");
    }

    private static String text(SeededRandom random) {
        return encode(random.oneIn(2) ? random.pick("0", "1", "-1", "10s", "UP", "9".repeat(30)) : random.latin(30));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String quote(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\\x00-\\x1f]", " ") + "\"";
    }
}
