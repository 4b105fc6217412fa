@echo off
rem Runs the jar on Windows, with the JVM options of conf: millrace.cmd COMMAND ...
rem Environment: MILLRACE_JAR, MILLRACE_JAVA_OPTS (more options for java), JAVA_HOME.
setlocal DisableDelayedExpansion
set "_java=java"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
set "_jar=%~dp0..\target\millrace.jar"
if exist "%~dp0..\millrace.jar" set "_jar=%~dp0..\millrace.jar"
if defined MILLRACE_JAR set "_jar=%MILLRACE_JAR%"
if not exist "%_jar%" echo millrace: "%_jar%" is missing; build it with: .\mvnw.cmd -q -Pquick package 1>&2
if not exist "%_jar%" exit /b 1
set "_options=client"
if "%~1"=="--debug" if "%~2"=="serve" set "_options=server"
if "%~1"=="serve" set "_options=server"
rem In a variable, because java.exe expands wildcards and replaces characters outside the code page.
set _MILLRACE_ARGUMENTS= %*
"%_java%" "@%~dp0..\conf\%_options%.jvm.options" %MILLRACE_JAVA_OPTS% -jar "%_jar%"
exit /b %ERRORLEVEL%
