@echo off
rem RaftMQ's client commands on Windows. Nodes run in WSL, in a container or embedded in a JVM. See: raftmq help
setlocal DisableDelayedExpansion

for %%V in (server standalone recover dump) do if "%~1"=="%%V" goto needs_linux

set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java.exe"

rem This directory is deploy in a checkout, and bin in the release archive.
if not defined RAFTMQ_LIB if exist "%~dp0pom.xml" set "RAFTMQ_LIB=%~dp0target\lib"
if not defined RAFTMQ_LIB set "RAFTMQ_LIB=%~dp0..\lib"
if not exist "%RAFTMQ_LIB%\broker-node-*.jar" goto no_jars

set "LOGGING=-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR"
:next_argument
if "%~1"=="--verbose" set "RAFTMQ_VERBOSE=yes"
if "%~1"=="-v" set "RAFTMQ_VERBOSE=yes"
shift /1
if not "%~1%~2"=="" goto next_argument
if defined RAFTMQ_VERBOSE set LOGGING="-Dlogback.configurationFile=%~dp0lib\logback-cli.xml"

rem The small initial heap lets RAFTMQ_JVM_OPTS lower the maximum.
"%JAVA%" "@%~dp0lib\jvm.options" -Xms16m -Dio.netty.jfr.enabled=false %LOGGING% %RAFTMQ_JVM_OPTS% -cp "%RAFTMQ_LIB%\*" io.raftmq.client.cli.RaftMqCli %*
exit /b %ERRORLEVEL%

:needs_linux
>&2 echo raftmq: %~1 is not available on Windows: run it in WSL or in a container
exit /b 2

:no_jars
>&2 echo raftmq: no RaftMQ jars in "%RAFTMQ_LIB%". In a checkout, run: mvn -B "-Dmaven.test.skip=true" -pl deploy -am package
exit /b 1
