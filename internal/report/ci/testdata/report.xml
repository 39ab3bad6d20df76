<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="example.com/m" tests="6" failures="2" skipped="2" errors="1">
    <testcase classname="example.com/m" name="TestJoined">
      <failure message="m_test.go:22: the gauge is off; a payment is gone">m_test.go:22: the gauge is off; a payment is gone&#xA;TestJoined: 2 of 2 seeds, first seed 1&#xA;It fails without any random fault. No other cause was found.&#xA;rerun: dst test -run &#39;^TestJoined$&#39; example.com/m -dst.seed=1&#xA;</failure>
    </testcase>
    <testcase classname="example.com/m" name="TestKnown">
      <skipped message="skipped"></skipped>
    </testcase>
    <testcase classname="example.com/m" name="TestLost">
      <failure message="m_test.go:52: the &lt;value&gt; is lost">m_test.go:52: the &lt;value&gt; is lost&#xA;TestLost: 2 of 6 seeds, such as seed 5&#xA;It fails because the link from client to server was cut (m_test.go:44); &#34;x&#34; from client to server (sent by m.TestLost.func1.2, m_test.go:47) was dropped (partition).&#xA;rerun: dst test -run &#39;^TestLost$&#39; example.com/m -dst.seed=5&#xA;m_test.go:52: the &lt;value&gt; is lost&#xA;TestLost: 2 of 6 seeds, first seed 1&#xA;It fails because server crashed (m_test.go:42).&#xA;rerun: dst test -run &#39;^TestLost$&#39; example.com/m -dst.seed=1&#xA;</failure>
    </testcase>
    <testcase classname="example.com/m" name="TestPasses"></testcase>
    <testcase classname="example.com/m" name="TestSkipped">
      <skipped message="skipped"></skipped>
    </testcase>
    <testcase classname="example.com/m" name="TestOrdinary">
      <error message="incomplete: the test failed outside its seeds; see the output of go test" type="error">the test failed outside its seeds; see the output of go test</error>
    </testcase>
  </testsuite>
  <testsuite name="dst report notices" tests="0" failures="0" skipped="0" errors="0">
    <system-out>example.com/m TestSkipped: t.Skip was called under every seed, so the test is skipped [seeds-skipped]</system-out>
  </testsuite>
</testsuites>
