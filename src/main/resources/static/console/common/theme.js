// Applies the stored theme. This is a classic script in the head, so that it runs before the page is first painted.

document.documentElement.dataset.theme = localStorage.getItem('kadmos-theme') ?? 'auto';
