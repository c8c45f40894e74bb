<?xml version="1.0"?><!-- two jobs -->
<adag><job id="a" name="write" runtime="1"><uses file="f" link="output" size="10"/></job>
<job id="b" name="update"><profile key="runtime">2</profile><uses name="f" link="inout"/></job>
<child ref="b"><parent ref="a"/></child></adag>
