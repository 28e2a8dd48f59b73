# Runs the commands of the README as a user would type them, and compares their output with the comments that follow
# them. The commands run in PowerShell 7, or in the program that -Shell names. Uses the ports of the quick start.
# With -LegacyQuoting, PowerShell 7 passes arguments like Windows' built-in PowerShell 5.1, which drops inner quotes.
param([string] $Shell = (Get-Process -Id $PID).Path, [switch] $SkipTests, [switch] $LegacyQuoting)
$ErrorActionPreference = 'Stop'
Set-Location (Split-Path $PSScriptRoot)

# Each command line of an sh block, with the lines of output that the README shows for it.
function Get-Steps {
    foreach ($block in [regex]::Matches((Get-Content -Raw README.md), '(?ms)^```sh\n(.*?)^```')) {
        foreach ($step in [regex]::Matches($block.Groups[1].Value, '(?m)^([^#\n].*)\n(?:# (.*)\n)*')) {
            $command = $step.Groups[1].Value
            @{
                Command = $IsWindows ? ($command -replace '^curl ', 'curl.exe ') : $command
                Expected = @($step.Groups[2].Captures | ForEach-Object Value)
            }
        }
    }
}

function Start-Shell([string] $Command, [switch] $Capture) {
    Write-Host "> $Command"
    $start = [Diagnostics.ProcessStartInfo]::new($Shell)
    $start.ArgumentList.Add('-c')
    $start.ArgumentList.Add($LegacyQuoting ? "`$PSNativeCommandArgumentPassing = 'Legacy'; $Command" : $Command)
    $start.WorkingDirectory = $PWD.Path
    $start.RedirectStandardOutput = $Capture
    [Diagnostics.Process]::Start($start)
}

function Wait-Ready($Cluster) {
    $deadline = (Get-Date).AddMinutes(15)
    foreach ($port in 9080..9084) {
        while ($true) {
            try {
                Invoke-RestMethod -NoProxy -TimeoutSec 10 "http://127.0.0.1:$port/actuator/health/readiness" | Out-Null
                break
            } catch {
                if ($Cluster.HasExited -or (Get-Date) -gt $deadline) { throw "The node on port $port is not ready: $_" }
                Start-Sleep 1
            }
        }
    }
}

function Invoke-Step($Step) {
    $process = Start-Shell $Step.Command -Capture:($Step.Expected.Count -gt 0)
    $output = $Step.Expected ? $process.StandardOutput.ReadToEnd() : ''
    $process.WaitForExit()
    Write-Host $output
    if ($process.ExitCode -ne 0) { throw "The command ended with $($process.ExitCode)." }
    foreach ($line in $Step.Expected) {
        $pattern = [regex]::Escape($line).Replace("`u{2026}", '.*')
        if ($output -cnotmatch "(?m)^$pattern\r?$") { throw "The output must contain the line: $line" }
    }
}

$steps = Get-Steps
$first, $builds = $steps | Where-Object Command -Like './mvnw *'
$requests = $steps | Where-Object Command -NotLike './mvnw *'
if ($first.Command -notlike '*spring-boot:run' -or -not ($requests | Where-Object Expected)) {
    throw 'The README must start the cluster first, and show the output of a request.'
}

$cluster = Start-Shell $first.Command
try {
    Wait-Ready $cluster
    $requests | ForEach-Object { Invoke-Step $_ }
} finally {
    $cluster.Kill($true)
    $cluster.WaitForExit()
}
if (-not $SkipTests) {
    $builds | ForEach-Object { Invoke-Step $_ }
}
