// Pegasus DAX.

#include <fmt/core.h>

#include <algorithm>

#include "scenario/import/sheet.hpp"
#include "scenario/import/workflow_graph.hpp"
#include "scenario/import/xml.hpp"

namespace conclave {

namespace {

class DaxReader {
 public:
  DaxReader(WorkflowGraph& graph, ComputeSpeed speed) : graph_(graph), speed_(speed), buffer_(graph.source().text()) {}

  void read() {
    const XmlNode& root = parse();
    std::vector<const XmlNode*> jobs;
    for (const XmlNode* node = root.first_node(); node; node = node->next_sibling())
      if (const std::string_view name = name_of(*node); name == "job" || name == "dag" || name == "dax")
        jobs.push_back(node);
    for (const XmlNode* job : jobs)
      for (const XmlNode* uses = job->first_node("uses"); uses; uses = uses->next_sibling("uses"))
        if (uses->first_attribute("size")) sized_uses_.emplace(file_of(*uses), uses);
    for (const XmlNode* job : jobs) graph_.add_node(read_job(*job));
    for (const XmlNode* child = root.first_node("child"); child; child = child->next_sibling("child"))
      read_parents(*child);
  }

 private:
  const XmlNode& parse() {
    if (const std::optional<std::size_t> at = find_deep_nesting(graph_.source().text()))
      graph_.source().fail(at, {}, fmt::format("elements are nested more than {} deep", kXmlDepthMax));
    try {
      document_.parse<rapidxml::parse_normalize_whitespace | rapidxml::parse_trim_whitespace>(buffer_.data());
    } catch (const rapidxml::parse_error& error) {
      graph_.source().fail(offset_of(error.where<char>()), {}, fmt::format("invalid XML: {}", error.what()));
    }
    if (const XmlNode* root = document_.first_node("adag")) return *root;
    const XmlNode* other = document_.first_node();
    throw WorkflowError(
        fmt::format("the root element is `{}`, expected the `adag` of a DAX file", other ? name_of(*other) : ""));
  }

  std::size_t offset_of(const char* at) const { return static_cast<std::size_t>(at - buffer_.data()); }

  [[noreturn]] void fail(const XmlNode& element, std::string_view message) const {
    graph_.source().fail(offset_of(element.name()), {}, message);
  }

  /// Version 2 calls the attribute `file`, version 3 `name`.
  static std::string file_of(const XmlNode& uses) {
    std::string file = attribute_of(uses, "file");
    return file.empty() ? attribute_of(uses, "name") : file;
  }

  /// Version 2 has the run time in an attribute, version 3 in a profile.
  static std::string run_time_of(const XmlNode& job) {
    std::string seconds = attribute_of(job, "runtime");
    for (const XmlNode* profile = job.first_node("profile"); profile && seconds.empty();
         profile = profile->next_sibling("profile")) {
      if (attribute_of(*profile, "key") != "runtime") continue;
      for (const XmlNode* part = profile->first_node(); part; part = part->next_sibling())
        seconds.append(part->value(), part->value_size());
    }
    return seconds;
  }

  WorkflowNode read_job(const XmlNode& job) const {
    WorkflowNode node{.at = offset_of(job.name())};
    WorkflowTask& task = node.task;
    task.id = attribute_of(job, "id");
    task.skill = attribute_of(job, "name");
    if (task.id.empty()) fail(job, fmt::format("the job `{}` has no `id`", task.skill));
    task.name = task.skill.empty() ? task.id : task.skill;
    if (const std::string seconds = run_time_of(job); !seconds.empty())
      task.flops = graph_.source().number(seconds, node.at, "run time", task.id) * static_cast<double>(speed_.flops);
    for (const XmlNode* uses = job.first_node("uses"); uses; uses = uses->next_sibling("uses")) read_uses(*uses, node);
    return node;
  }

  void read_uses(const XmlNode& uses, WorkflowNode& node) const {
    const std::string file = file_of(uses), link = folded(attribute_of(uses, "link"));
    const bool reads = link == "input" || link == "inout";
    const bool writes = link == "output" || link == "inout" || link == "checkpoint" || link.empty();
    if (!reads && !writes && link != "none")
      fail(uses, fmt::format("the `link` of `{}` is `{}`, expected one of: input, output, inout, checkpoint, none",
                             file, link));
    if (reads) node.inputs.insert(file);
    if (!writes) return;
    // A file that is updated keeps the size that another job gives it.
    const auto other = reads && !uses.first_attribute("size") ? sized_uses_.find(file) : sized_uses_.end();
    const XmlNode& sized = other == sized_uses_.end() ? uses : *other->second;
    const auto* size = sized.first_attribute("size");
    node.outputs[file] = size && size->value_size() > 0
                             ? graph_.source().bytes({size->value(), size->value_size()}, offset_of(sized.name()), file)
                             : 0;
  }

  void read_parents(const XmlNode& child) {
    const std::string id = attribute_of(child, "ref");
    const std::optional<std::uint32_t> after = graph_.find(id);
    if (!after) return fail(child, fmt::format("the child `{}` is not a job", id));
    for (const XmlNode* parent = child.first_node("parent"); parent; parent = parent->next_sibling("parent")) {
      const std::string parent_id = attribute_of(*parent, "ref");
      const std::optional<std::uint32_t> before = graph_.find(parent_id);
      if (!before) return fail(*parent, fmt::format("`{}` depends on `{}`, which is not a task", id, parent_id));
      graph_.add_dependency(*before, *after);
    }
  }

  WorkflowGraph& graph_;
  const ComputeSpeed speed_;
  std::string buffer_;  ///< the parser overwrites it, and its nodes point into it
  rapidxml::xml_document<char> document_;
  std::map<std::string, const XmlNode*> sized_uses_;  ///< for each file, the first use that gives a size
};

}  // namespace

void read_dax(WorkflowGraph& graph, ComputeSpeed speed) {
  DaxReader(graph, speed).read();
}

}  // namespace conclave
