<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite name="wavetank.ledger" tests="27" failures="0" errors="0" skipped="0" time="0.9186822760000001">
<properties>
<property name="seed" value="2"/>
<property name="hash" value="f46ae21857f97cf2"/>
<property name="profile" value="v8.5.0"/>
<property name="scale" value="1/1024"/>
<property name="preset" value="oom"/>
<property name="report" value="kept/ledger/20261226T062338Z-2/report.html"/>
<property name="replay" value="npx wavetank run ledger --run-time=12s --seed=2 --scale=1/1024 --accounts=3 --concurrency=1 --no-config"/>
</properties>
<testcase classname="wavetank.ledger" name="run.complete"/>
<testcase classname="wavetank.ledger" name="cluster.invariants"/>
<testcase classname="wavetank.ledger" name="faults.took-effect"/>
<testcase classname="wavetank.ledger" name="faults.healed"/>
<testcase classname="wavetank.ledger" name="quota.no-panic"/>
<testcase classname="wavetank.ledger" name="quota.order"/>
<testcase classname="wavetank.ledger" name="quota.overshoot"/>
<testcase classname="wavetank.ledger" name="quota.clean-cancel"/>
<testcase classname="wavetank.ledger" name="quota.no-leak"/>
<testcase classname="wavetank.ledger" name="quota.no-needless-cancel"/>
<testcase classname="wavetank.ledger" name="quota.tmp-storage"/>
<testcase classname="wavetank.ledger" name="quota.server-limit"/>
<testcase classname="wavetank.ledger" name="ledger.total-zero"/>
<testcase classname="wavetank.ledger" name="ledger.verification-rate"/>
<testcase classname="wavetank.ledger" name="ledger.index-matches-record"/>
<testcase classname="wavetank.ledger" name="progress.after-heal"/>
<testcase classname="wavetank.ledger" name="ledger.final-total"/>
<testcase classname="wavetank.ledger" name="ledger.causality-unique"/>
<testcase classname="wavetank.ledger" name="ledger.causality-contiguous"/>
<testcase classname="wavetank.ledger" name="ledger.balance-chain"/>
<testcase classname="wavetank.ledger" name="ledger.posting-pairs"/>
<testcase classname="wavetank.ledger" name="ledger.acked-present"/>
<testcase classname="wavetank.ledger" name="ledger.no-phantom"/>
<testcase classname="wavetank.ledger" name="truth.outcomes"/>
<testcase classname="wavetank.ledger" name="truth.rows"/>
<testcase classname="wavetank.ledger" name="truth.order"/>
<testcase classname="wavetank.ledger" name="truth.at-rest"/>
</testsuite>
</testsuites>
