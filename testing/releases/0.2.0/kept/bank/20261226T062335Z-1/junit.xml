<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite name="wavetank.bank" tests="18" failures="1" errors="0" skipped="0" time="0.7541946329999999">
<properties>
<property name="seed" value="1"/>
<property name="hash" value="436b41fdcace9514"/>
<property name="profile" value="v8.5.0"/>
<property name="scale" value="1/64"/>
<property name="preset" value="oom"/>
<property name="seeded-defect" value="txn.pointGetSkipsLock: SELECT … FOR UPDATE by a key locks nothing"/>
<property name="report" value="kept/bank/20261226T062335Z-1/report.html"/>
<property name="replay" value="npx wavetank run bank --run-time=4s --nemesis=loss --seed=1 --bug=txn.pointGetSkipsLock --accounts=3 --concurrency=4 --transfers-per-second=100 --no-config"/>
</properties>
<testcase classname="wavetank.bank" name="run.complete"/>
<testcase classname="wavetank.bank" name="cluster.invariants"/>
<testcase classname="wavetank.bank" name="faults.took-effect"/>
<testcase classname="wavetank.bank" name="faults.healed"/>
<testcase classname="wavetank.bank" name="quota.no-panic"/>
<testcase classname="wavetank.bank" name="quota.order"/>
<testcase classname="wavetank.bank" name="quota.overshoot"/>
<testcase classname="wavetank.bank" name="quota.clean-cancel"/>
<testcase classname="wavetank.bank" name="quota.no-leak"/>
<testcase classname="wavetank.bank" name="quota.no-needless-cancel"/>
<testcase classname="wavetank.bank" name="quota.tmp-storage"/>
<testcase classname="wavetank.bank" name="quota.server-limit"/>
<testcase classname="wavetank.bank" name="bank.balances"><failure type="invalid" message="operation 5 read balances that sum up to 298, not 300 (wrong-total × 29)">operation 5 read balances that sum up to 298, not 300 (wrong-total × 29)&#10;first at 0:00:10.442&#10;rule: every read of all accounts sums to the same total&#10;This run has a seeded defect: txn.pointGetSkipsLock (SELECT … FOR UPDATE by a key locks nothing)&#10;run it again: npx wavetank run bank --run-time=4s --nemesis=loss --seed=1 --bug=txn.pointGetSkipsLock --accounts=3 --concurrency=4 --transfers-per-second=100 --no-config</failure></testcase>
<testcase classname="wavetank.bank" name="progress.after-heal"/>
<testcase classname="wavetank.bank" name="truth.outcomes"/>
<testcase classname="wavetank.bank" name="truth.order"/>
<testcase classname="wavetank.bank" name="truth.replicas"/>
<testcase classname="wavetank.bank" name="truth.at-rest"/>
</testsuite>
</testsuites>
