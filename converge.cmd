@echo off
rem Converge's command line on Windows. It takes the same commands and variables as the script converge, which describes
rem them, but the jars in CONVERGE_CLASSPATH are separated by semicolons.
rem
rem   .\converge --help
rem
rem No path is expanded within parentheses unless it is quoted, because it may contain one itself.
setlocal EnableExtensions DisableDelayedExpansion

set "_java=java.exe"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
call :locate
set "_kind=checkout"
set "_jars=%_root%\cluster-node\server\target"
if not exist "%_root%\pom.xml" if exist "%_root%\..\lib" set "_kind=package"
if %_kind%==package for %%d in ("%_root%\..\lib") do set "_root=%%~fd"
if %_kind%==package set "_jars=%_root%"
set "_command=%~1"

if not defined HOSTNAME set "HOSTNAME=%COMPUTERNAME%"
if defined CONVERGE_DEFAULT_JAVA_OPTS set CONVERGE_JAVA_OPTS=%CONVERGE_DEFAULT_JAVA_OPTS% %CONVERGE_JAVA_OPTS%

set "_chosen="
set "_prepared="
set "_errors=2^>nul"
call :choose
if defined _chosen goto run
rem Older versions reject this option.
"%_java%" -XX:+UseCompactObjectHeaders -version >nul 2>nul
if not %ERRORLEVEL%==0 goto no_java
if %_kind%==checkout "%_java%" -XX:TieredStopAtLevel=1 -cp none --source 25 "%_root%\cluster-node\server\src\main\java\dev\converge\node\cli\launch\Checkout.java" "%_root%" "%_command%" >&2
if not %ERRORLEVEL%==0 exit /b 1
if %_kind%==checkout set "_kind=built"
set "_errors="
call :choose
if not defined _chosen exit /b 1

:run
set "CLASSPATH=%_jars%\*"
if not %_kind%==package set "CLASSPATH=%_jars%\%_server%;%_root%\examples\target\%_examples%;%_root%\examples\target\lib\*"
if defined CONVERGE_CLASSPATH set "CLASSPATH=%CLASSPATH%;%CONVERGE_CLASSPATH%"
if defined _prepared set "CONVERGE_CLASS_ARCHIVE=%_jars%\%_archive%"
if "%_command%"=="classpath" goto classpath
if defined _sharing set _options="%_sharing%%_jars%\%_archive%" %_options%
if defined _own set _options=%_options% %CONVERGE_JAVA_OPTS%
if [%1]==[java] goto program
"%_java%" %_options% dev.converge.node.cli.Main %*
exit /b %ERRORLEVEL%

:program
rem Drops the first argument, which shift cannot do for the list of all.
set _arguments=%*
"%_java%" %_options% %_arguments:*java=%
exit /b %ERRORLEVEL%

:classpath
setlocal EnableDelayedExpansion
echo !CLASSPATH!
exit /b 0

rem Outside a subroutine, cmd.exe gives a wrong path for a script that it found on the PATH by a quoted name.
:locate
set "CONVERGE_LAUNCHER=%~f0"
for %%d in ("%~dp0.") do set "_root=%%~fd"
exit /b

:choose
for /f "usebackq tokens=1,2,* delims== " %%a in (`call "%_java%" "-XX:TieredStopAtLevel=1" -cp "%_jars%\*" dev.converge.node.cli.launch.Launcher %_kind% "%_root%" "%_command%" %_errors%`) do if "%%a"=="launch" set "_%%b=%%~c"
exit /b

:no_java
echo Converge needs Java 25 or newer, but "%_java%" is missing or older. Install a JDK, or set JAVA_HOME to one.>&2
exit /b 1
