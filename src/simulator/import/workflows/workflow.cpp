#include "simulator/import/workflows/workflow.hpp"

#include "simulator/import/gzip.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/workflows/workflow_graph.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

Workflow parse_workflow(std::string_view bytes, std::optional<ComputeSpeed> speed) try {
  const std::string content = unpacked(bytes);
  const std::string text = is_xml(content) ? decode_xml(content) : decode_text(content);
  const std::size_t first = text.find_first_not_of(" \t\n");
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
} catch (const TableError& error) {
  throw WorkflowError(error.what());
}

}  // namespace

Workflow read_workflow(std::string_view bytes, std::optional<ComputeSpeed> speed) {
  return parse_once(ParseKey("workflow", bytes, speed), [&] { return parse_workflow(bytes, speed); });
}

}  // namespace conclave
