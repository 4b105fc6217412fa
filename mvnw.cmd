@echo off
rem Runs the Maven that .mvn\wrapper\maven-wrapper.properties names. The first call downloads it, and needs only a JDK.
rem Environment: as for mvnw.
setlocal DisableDelayedExpansion
set "_java=java"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
for /f "usebackq tokens=1,2 delims==" %%a in ("%~dp0.mvn\wrapper\maven-wrapper.properties") do set "_%%a=%%b"
if not defined MAVEN_USER_HOME set "MAVEN_USER_HOME=%USERPROFILE%\.m2"
set "_maven=%MAVEN_USER_HOME%\wrapper\dists\maven-%_distributionSha256Sum:~0,12%"
if not exist "%_maven%\bin\mvn.cmd" "%_java%" "%~dp0.mvn\wrapper\InstallMaven.java" "%_distributionUrl%" %_distributionSha256Sum% "%_maven%"
if not exist "%_maven%\bin\mvn.cmd" goto installed
rem Without mvn.cmd, which does not find Maven's jar under Wine.
set _properties="-Dmaven.home=%_maven%" "-Dclassworlds.conf=%_maven%\bin\m2.conf" "-Dmaven.multiModuleProjectDirectory=%~dp0."
"%_java%" "@%~dp0.mvn\jvm.config" --enable-native-access=ALL-UNNAMED %MAVEN_OPTS% %_properties% -cp "%_maven%\boot\*" org.codehaus.plexus.classworlds.launcher.Launcher %MAVEN_ARGS% %*
exit /b %ERRORLEVEL%

:installed
set "_installed="
for %%m in (mvn.cmd) do set "_installed=%%~$PATH:m"
if not defined _installed echo Set HTTPS_PROXY, name a mirror in MVNW_REPOURL, or install Maven. 1>&2
if not defined _installed exit /b 1
echo mvnw: using "%_installed%" instead 1>&2
"%_installed%" %*
