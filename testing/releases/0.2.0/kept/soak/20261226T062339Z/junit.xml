<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite name="wavetank.soak.bank" tests="2" failures="0" errors="0" skipped="0" time="1.8056568730000004" timestamp="2026-12-26T06:23:39.819Z">
<testcase classname="wavetank.soak.bank" name="seed 1" time="0.7396517570000001"/>
<testcase classname="wavetank.soak.bank" name="seed 2" time="0.24132021599999984"/>
</testsuite>
</testsuites>
