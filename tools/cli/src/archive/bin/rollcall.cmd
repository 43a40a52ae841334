@echo off
rem Runs a Rollcall command. The script for Unix explains the JVM's options.
setlocal

set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"

"%java%" -fullversion 2>&1 | findstr /r /c:"version .1" /c:"version .2[0-4]" >&2
if not errorlevel 1 (
  echo rollcall: "%java%" is too old ^(expected: 25 or newer^). Next: install Java 25, or set JAVA_HOME >&2
  exit /b 1
)

set "options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
for %%c in (registry relay wasm) do if "%~1"=="%%c" set "options="

"%java%" -XX:+ExitOnOutOfMemoryError %ROLLCALL_JAVA_OPTS% %options% -jar "%~dp0..\rollcall-cli.jar" %*
exit /b %ERRORLEVEL%
