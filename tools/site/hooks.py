"""Lets the same Markdown work in the repository and on the site."""
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

LINK = re.compile(r"\]\((?!https?:|#)([^)#]+)(#[^)]*)?\)")


def on_files(files, config, **_):
    """Adds the style sheet, Mermaid and the Javadoc, which tools/site/build has prepared."""
    folder = Path(config.docs_dir).parent / "target/site-files"
    for path in folder.rglob("*"):
        if path.is_file():
            files.append(File(str(path.relative_to(folder)), str(folder), config.site_dir, config.use_directory_urls))
    return files


def on_page_markdown(markdown, page, config, **_):
    """Points links to folders, and to files outside docs/, at the repository. DocumentationTest checks their targets."""
    root = Path(config.docs_dir).parent

    def rewrite(link):
        target = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), link[1]))
        if target.startswith("docs/") and not (root / target).is_dir():
            return link[0]
        return f"]({config.repo_url}/blob/main/{target}{link[2] or ''})"

    return LINK.sub(rewrite, markdown)


def on_page_content(html, **_):
    """Unescapes pipes in table cells. GitHub needs the backslash even in code, where MkDocs would show it."""
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace(r"\|", "|"), html)


def on_post_page(html, page, **_):
    """Loads our copy of Mermaid, which has 3 MB, only on pages with a diagram. The theme would load it from a CDN."""
    if 'class="mermaid"' not in html:
        return html
    return html.replace("</head>", f'<script src="{get_relative_url("assets/mermaid.min.js", page.url)}"></script></head>')
