#include "simulator/import/workflows/workflow.hpp"

#include "simulator/import/workflows/workflow_graph.hpp"

namespace conclave {

Workflow read_workflow(std::string_view text, std::optional<ComputeSpeed> speed) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    throw WorkflowError("the file is encoded in UTF-16; save it in UTF-8");
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);  // byte-order mark
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == text.npos) throw WorkflowError("the file is empty");

  WorkflowGraph graph(text);
  if (text[first] == '{') {
    read_wfcommons(graph, speed);
  } else if (text[first] == '<') {
    read_dax(graph, speed.value_or(kDaxSpeed));
  } else {
    read_dot(graph);
  }
  return graph.finish();
}

}  // namespace conclave
