<%-- The command line that has the same effect as an action of the console. --%>
@param String line
<code class="command">${line}</code>
