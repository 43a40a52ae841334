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

    static Request any(Chance chance) {
        return switch (chance.below(3)) {
            case 0 -> eureka(chance);
            case 1 -> consul(chance);
            default -> nacos(chance);
        };
    }

    private static Request eureka(Chance chance) {
        String root = chance.of("/eureka", "/eureka/v2");
        String app = root + "/apps/" + encoded(Names.service(chance));
        String instance = app + "/" + encoded(Names.id(chance));
        return switch (chance.below(10)) {
            case 0, 1, 2 -> {
                String name = Names.service(chance);
                boolean isXml = chance.oneIn(2);
                yield new Request(
                        "POST",
                        root + "/apps/" + encoded(name),
                        isXml ? "application/xml" : "application/json",
                        isXml ? xml(chance, name) : "{\"instance\":" + info(chance, name) + "}");
            }
            case 3 -> bare("PUT", instance + "?lastDirtyTimestamp=" + text(chance));
            case 4 -> bare(chance.of("PUT", "DELETE"), instance + "/status?value=" + text(chance));
            case 5 -> bare("PUT", instance + "/metadata?" + text(chance) + "=" + text(chance));
            case 6 -> bare(chance.of("DELETE", "GET"), instance);
            case 7 -> bare("GET", root + "/" + chance.of("vips/", "svips/", "instances/") + text(chance));
            default -> bare("GET", root + chance.of("/apps", "/apps/", "/apps/delta"));
        };
    }

    private static String info(Chance chance, String app) {
        List<String> fields = new ArrayList<>();
        fields.add("\"app\":" + quoted(app));
        fields.add("\"instanceId\":" + quoted(Names.id(chance)));
        fields.add("\"hostName\":" + quoted(chance.oneIn(5) ? chance.latin(20) : "host"));
        fields.add("\"ipAddr\":" + quoted(chance.oneIn(5) ? chance.latin(20) : "10.0.0.1"));
        fields.add("\"port\":" + chance.of("{\"$\":80,\"@enabled\":\"true\"}", "{\"$\":\"x\"}", "80", "[]", "null"));
        fields.add("\"dataCenterInfo\":"
                + chance.of(
                        "{\"@class\":\"com.netflix.appinfo.MyDataCenterInfo\",\"name\":\"MyOwn\"}",
                        "{}",
                        "{\"a b\":{\"@<\":1}}",
                        "1"));
        fields.add("\"metadata\":"
                + chance.of("{\"@class\":\"x\"}", "{\"a\":[1]}", "{\"<\":\"&\"}", "{\"weight\":\"x\"}"));
        fields.add("\"status\":" + chance.of("\"UP\"", "\"up\"", "7", "\"OUT_OF_SERVICE\"", "{}"));
        fields.add("\"leaseInfo\":" + chance.of("{\"durationInSecs\":999999999}", "{\"durationInSecs\":-1}", "[]"));
        return "{" + String.join(",", fields) + "}";
    }

    private static String xml(Chance chance, String app) {
        String start = chance.of(
                "",
                "<?xml version=\"1.0\"?>",
                "<?xml version=\"1.0\" encoding=\"UTF-16\"?>",
                "<!DOCTYPE x [<!ENTITY e SYSTEM \"http://127.0.0.1:1/\">]>",
                "<!DOCTYPE x [<!ENTITY e \"eeeeeeeeee\"><!ENTITY f \"&e;&e;&e;&e;&e;&e;&e;&e;&e;&e;\">]>");
        String note =
                chance.of("&f;", "&e;", "&lt;", "&#0;", "&#x10FFFF;", "]]>", "<![CDATA[<]]>", "<!-- -- -->", "<?x?>");
        String deep = "<a>".repeat(chance.of(1, 15, 16, 5_000));
        String plain = "<instance><app>" + app.replace("<", "&lt;").replace("&", "&amp;")
                + "</app><hostName>host</hostName><ipAddr>10.0.0.1</ipAddr><port enabled=\"true\">80</port>"
                + "<dataCenterInfo><name>MyOwn</name></dataCenterInfo><metadata><note>" + note
                + "</note></metadata></instance>";
        return start + (chance.oneIn(5) ? deep : plain);
    }

    private static Request consul(Chance chance) {
        String id = encoded(Names.id(chance));
        String service = encoded(Names.service(chance));
        return switch (chance.below(9)) {
            case 0, 1, 2 -> new Request("PUT", "/v1/agent/service/register", "application/json", definition(chance));
            case 3 -> bare("PUT", "/v1/agent/check/" + chance.of("pass/", "warn/", "fail/") + "service:" + id);
            case 4 ->
                new Request(
                        "PUT",
                        "/v1/agent/check/update/service:" + id,
                        "",
                        "{\"Status\":" + quoted(chance.of("passing", "critical", "x")) + ",\"Output\":"
                                + quoted(chance.latin(300)) + "}");
            case 5 ->
                bare("PUT", "/v1/agent/service/" + chance.of("deregister/", "maintenance/") + id + "?enable=true");
            case 6 -> bare("GET", "/v1/health/" + chance.of("service/", "checks/") + service + "?wait=" + text(chance));
            case 7 ->
                bare("GET", "/v1/catalog/service/" + service + "?tag=" + text(chance) + "&filter=" + text(chance));
            default -> bare("GET", chance.of("/v1/catalog/services", "/v1/agent/services", "/v1/agent/service/" + id));
        };
    }

    private static String definition(Chance chance) {
        String check = "{\"TTL\":"
                + quoted(chance.of("10s", "1ms", "-1s", "99999999999h", "1", "", "1s1s1s1s1s1s1s1s1s1s1s1s"))
                + ",\"DeregisterCriticalServiceAfter\":" + quoted(chance.of("1m", "", "x", "999999999999h")) + "}";
        return "{\"Name\":" + quoted(Names.service(chance)) + ",\"ID\":" + quoted(Names.id(chance))
                + ",\"Port\":" + chance.of("80", "0", "\"80\"", "1e9", "null")
                + ",\"Tags\":" + chance.of("[]", "[\"a\",1,null,{}]", "\"a\"", "{}")
                + ",\"Meta\":" + chance.of("{}", "{\"a\":null}", "{\"weight\":\"x\"}", "[1]", "{\"consul.id\":\"x\"}")
                + ",\"Weights\":" + chance.of("{\"Passing\":5}", "{\"Passing\":-1}", "{\"Passing\":1e99}", "1")
                + "," + chance.of("\"Check\":" + check, "\"Checks\":[" + check + "," + check + "]", "\"Checks\":[1]")
                + "}";
    }

    private static Request nacos(Chance chance) {
        String parameters = "serviceName=" + encoded(chance.of("", "g@@", "@@", "a@@b@@") + Names.service(chance))
                + "&ip=" + chance.of("10.0.0.1", "host", "", "%zz", "::1") + "&port="
                + chance.of("80", "0", "x", "-1", "") + "&weight=" + chance.of("1", "1.5", "1e5", "-1", "NaN")
                + "&metadata=" + encoded(chance.of("{}", "a=b", "=", "{", "{\"a\":{}}", chance.latin(30)));
        String instance = chance.of("/nacos/v1/ns", "/nacos/v2/ns", "/nacos/v3/client/ns") + "/instance";
        return switch (chance.below(6)) {
            case 0 -> new Request("POST", instance, "application/x-www-form-urlencoded", parameters);
            case 1 -> bare("POST", instance + "?" + parameters + "&heartBeat=" + chance.of("true", "x"));
            case 2 -> bare("PUT", instance + "/beat?" + parameters);
            case 3 -> bare(chance.of("DELETE", "GET", "PUT"), instance + "?" + parameters);
            case 4 -> bare("GET", instance + "/list?" + parameters + "&clusters=" + text(chance));
            default -> bare("GET", "/nacos/v1/ns/service/list?pageNo=" + text(chance) + "&pageSize=" + text(chance));
        };
    }

    private static Request bare(String method, String target) {
        return new Request(method, target, "", "");
    }

    private static String text(Chance chance) {
        return encoded(chance.oneIn(2) ? chance.of("0", "1", "-1", "10s", "UP", "9".repeat(30)) : chance.latin(30));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\\x00-\\x1f]", " ") + "\"";
    }
}
