package com.example

import io.ktor.client.HttpClient
import io.ktor.client.engine.okhttp.OkHttp
import io.ktor.client.request.get
import io.ktor.client.statement.bodyAsText
import io.rollcall.Rollcall
import java.util.concurrent.Callable
import kotlinx.coroutines.runBlocking

fun ktor(rollcall: Rollcall): Callable<String> {
    // begin example
    val client = HttpClient(OkHttp) { engine { preconfigured = rollcall.httpClient() } }
    // end example
    return Callable { runBlocking { client.get("http://user-service/users/42").bodyAsText() } }
}
