@echo off
rem Runs a Rollcall command. The script for Unix explains the JVM's options.
setlocal

set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"

set "options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
for %%c in (registry relay wasm) do if "%~1"=="%%c" set "options="

"%java%" -XX:+ExitOnOutOfMemoryError -Dmsgpack.universal-buffer=true %ROLLCALL_JAVA_OPTS% %options% -jar "%~dp0..\rollcall-cli.jar" %*
exit /b %ERRORLEVEL%
